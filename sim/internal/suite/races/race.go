package races

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/run/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A Race is one cause of failing tests, with its smallest schedule. Its files are relative to the suite's module.
type Race struct {
	ID    string
	Class RaceClass
	// Test fails with Failure under Schedule.
	Test     wire.Test
	Failure  wire.FailedAssertion
	Schedule Schedule
	// Kubernetes is the version on which the test has failed.
	Kubernetes kubeversion.Version
	// Trigger describes the schedule, and Evidence what the control runs have shown, with one clause in each entry.
	Trigger, Evidence []string
	// Sides are the operations that race, in the order in which the failing run has them.
	Sides []Contender
	// Waits says who waits for whom in a deadlock, with one clause for each goroutine.
	Waits []string
	// Cause is the line to look at.
	Cause wire.StackLine
	// Culprits name what a fix would change, if that is known. Races of one search that share a culprit have one fix.
	Culprits []string
	// Also names the other tests that have failed for the same cause.
	Also []string
	// AlsoAt holds the other lines that have failed for the same cause, if the race has Culprits.
	AlsoAt []wire.StackLine
	// OtherSpecs holds the specs that the suite had besides those of Schedule. None of them is one of those under a new name.
	OtherSpecs SpecSet
	// First is the number of the first round that has shown the race, and Runs counts its failures.
	First, Runs int
	// IsUnfinished reports that the search has ended before the schedule was shrunk and the class was decided.
	IsUnfinished bool
	// IsTimeout reports that the only fault is an operation that is slower than the test's limit.
	IsTimeout bool
	// SearchSeed is the seed with which the test of an unfinished race passes, or 0.
	SearchSeed uint64
	// Advice, if set, is one of AdviceKinds. Failure is then a controller's conduct, to which Test does not object.
	Advice string
	// Verdict is set if Schedule has a probe. Failure is then what the probe has shown, to which Test does not object either.
	Verdict ProbeVerdict
}

// A RaceClass says whose race it is. The values are stored in files.
type RaceClass string

// The values of RaceClass.
const (
	ControllerBug RaceClass = "controller"
	TestRace      RaceClass = "test"
	Undecided     RaceClass = "undecided"
)

// Text returns the class as people read it.
func (c RaceClass) Text() string {
	switch c {
	case ControllerBug:
		return "bug of the controller"
	case TestRace:
		return "race of the test"
	}
	return "undecided race"
}

// A Contender is one of two operations that race.
type Contender struct {
	// Text is a clause such as "the test gets Pod default/web".
	Text string
	// Stack holds the lines of the suite's module, innermost first. It is empty for the request of a library.
	Stack []wire.StackLine
	// Test and Point find the operation in the run of the race's schedule. Both are empty for the failed assertion, and for
	// an operation that the run has not come to.
	Test, Point string
}

// String returns the text with the line and its caller.
func (s Contender) String() string {
	text, joint := s.Text, " at "
	for _, f := range suite.LineAndCaller(s.Stack) {
		text, joint = text+joint+f.String(), ", called at "
	}
	return text
}

// Compare puts bugs of the controller first, and then the races that need the least bad luck.
func Compare(a, b *Race) int {
	if isBug := a.Class == ControllerBug; isBug != (b.Class == ControllerBug) {
		if isBug {
			return -1
		}
		return 1
	}
	return cmp.Or(cmp.Compare(a.Schedule.BadLuck(), b.Schedule.BadLuck()), cmp.Compare(a.ID, b.ID))
}

// A SuiteReport is the result of searching one suite.
type SuiteReport struct {
	Suite *BuiltSuite
	// Kubernetes holds the versions of the run without faults.
	Kubernetes []kubeversion.VersionChoice
	// Races are sorted by Compare.
	Races []*Race
	// NoVerdict, if set, says why the suite could not be searched, or only in part.
	NoVerdict string
	// Searched names the tests that have been run under faults. Broken holds those that fail without any, and
	// are not searched.
	Searched []string
	Broken   []Failed
	// Retried holds the specs that pass without faults only at a later attempt. They are not searched either.
	Retried []Failed
	// Unsettled holds failures at lines that no race explains, and whose analysis the end of the search has prevented.
	// Unrepeatable holds those that the same schedule did not give again.
	Unsettled, Unrepeatable []Failed
	// Excused holds failures that are no findings. Each has a reason.
	Excused []Failed
	// Rounds counts the runs of all selected tests under faults. Stuck counts those among them that had no verdict.
	Rounds, Stuck int
	// Abandoned counts the other runs that had no verdict, such as those of probes and of analyses.
	Abandoned AbandonedRuns
	// FirstStuck is nil if Stuck is 0.
	FirstStuck *StuckRound
	// Trials counts the schedules that cover each place of each test once, and Tried those of them that have run.
	Trials, Tried int
	// StallTrials counts the single stalls that cover the places at which goroutines synchronize, and StallsTried those
	// of them that have run.
	StallTrials, StallsTried int
	// ClockTrials and ClocksTried count the same for the faults of the clock.
	ClockTrials, ClocksTried int
	// Probes is what has become of the probes.
	Probes ProbeCounts
	// RoundsLeft estimates how many more rounds the untried trials need, in all shards together.
	RoundsLeft int
	// Unvaried names the passing tests in which the search has nothing to vary: no request, no second goroutine and no
	// random choice.
	Unvaried []string
	// OnlyParents reports that no test without subtests has run, as when -run has a typing error after its slash.
	OnlyParents bool
	// Advice describes hot loops, retries without back-off, recovered panics and missing capabilities.
	Advice []Caution
	// Specs names all Ginkgo specs of the suite, whatever the filters select.
	Specs []string
}

// AbandonedRuns are runs that have exceeded their bound, or in which the code has computed for too long without waiting.
type AbandonedRuns struct {
	Count int
	// First says during which test the first of them was abandoned, and names the code that was busy.
	First string
}

// A Failed is a failure that is not a Race.
type Failed struct {
	Test    wire.Test
	Failure wire.FailedAssertion
	// NeedsError reports that the run had a failed request, so that the failure is more likely to be excused than not.
	NeedsError bool
	Reason     string
	// Race, if set, lets Finish analyse an unsettled failure. Its ID is provisional.
	Race *Race
	// isSequel reports that the reason is an earlier failure.
	isSequel bool
}

func failedOf(t *suite.TestRun, reason string) Failed {
	return Failed{Test: t.Test, Failure: *t.Failure, NeedsError: slices.ContainsFunc(t.Faults, suite.IsError), Reason: reason}
}

// siteOf returns the line of a failure. A call of os.Exit has none, so its test stands in.
func siteOf(t wire.Test, f *wire.FailedAssertion) string {
	if f.DataRace != nil {
		lines := f.DataRace.Lines()
		return lines[0] + " and " + lines[1]
	}
	if f.Place.File == "" {
		return t.Name
	}
	return f.Place.String()
}

// withFailed adds a failure to a list that has one entry for each line and reason.
func withFailed(all []Failed, f Failed) []Failed {
	if slices.ContainsFunc(all, func(known Failed) bool {
		areBothSequels := known.isSequel && f.isSequel
		hasSameReason := known.Reason == f.Reason || areBothSequels
		return siteOf(known.Test, &known.Failure) == siteOf(f.Test, &f.Failure) && hasSameReason && known.NeedsError == f.NeedsError
	}) {
		return all
	}
	return append(all, f)
}

// rounded removes the digits of a duration that do not matter to a reader.
func rounded(d time.Duration) time.Duration {
	if d >= time.Second {
		return d.Round(100 * time.Millisecond)
	}
	return d.Round(time.Millisecond)
}
