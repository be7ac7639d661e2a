package races

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ControllerAdvice is about a controller's conduct that no test has objected to. It fails nothing.
type ControllerAdvice struct {
	// Kind and Place identify the advice. Kind is one of AdviceKinds, or a missing capability.
	Kind  string
	Place wire.StackLine
	Text  string
	// Race, if set, replays the conduct. It has a whole run, which Finish shrinks, so advice costs the search no time.
	// Only a panic that needs a fault is finished by the search itself.
	Race *Race
}

// The kinds of advice.
const (
	HotLoop        = "hot loop"
	NoBackOff      = "no back-off"
	RecoveredPanic = "recovered panic"
)

// AdviceKinds lists the values of Race.Advice, which are stored in files.
var AdviceKinds = []string{HotLoop, NoBackOff, RecoveredPanic}

// ProbeCounts say how far a search has come with its probes.
type ProbeCounts struct {
	// Planned counts probes.Agenda.Novel, and Tried those of them that have run. Further counts the others that have run.
	Planned, Tried, Further int
	// NotProbed holds the test of each run that has not tested its probe, by the reason.
	NotProbed map[string][]string
}

// A SuiteReport is the result of searching one suite.
type SuiteReport struct {
	Suite *suite.BuiltSuite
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
	// NeedingNetwork names the tests among Broken that were refused the network.
	NeedingNetwork []string
	// TooSlow holds the tests that have not ended in time without faults. They are not searched either.
	TooSlow []SlowTest
	// Retried holds the specs that pass without faults only at a later attempt. They are not searched either.
	Retried []Failed
	// Unsettled holds failures at lines that no race explains, and whose analysis the end of the search has prevented.
	// Unrepeatable holds those that the same schedule did not give again.
	Unsettled, Unrepeatable []Failed
	// OutsideTests holds the failures of runs in which every test has passed, one for each line. Each has a race, and its reason is a
	// whole sentence. NoVerdict is set too.
	OutsideTests []Failed
	// Excused holds failures that are no findings. Each has a reason.
	Excused []Failed
	// Failures holds all failures of the rounds, if the search was asked to keep them.
	Failures []RoundFailure
	// Inherited holds the failures that the base of a change has too. They get no analysis, and are not among Failures.
	Inherited []RoundFailure
	// Rounds counts the runs of all selected tests under faults. Stuck counts those among them that had no verdict.
	Rounds, Stuck int
	// Abandoned counts the other runs that had no verdict, such as those of probes and of analyses.
	Abandoned AbandonedRuns
	// FirstStuck is nil if Stuck is 0.
	FirstStuck *StuckRound
	// Trials has an entry for each kind of fault.
	Trials map[KindName]TrialCount
	// Progress is the zero value unless the search has had a memory.
	Progress PlanProgress
	// ChangePlan is nil unless the search has planned the faults of a change.
	ChangePlan *ChangePlanProgress
	// Yields says what each kind has cost and found. A process with several rounds counts for the kind of its first.
	Yields map[KindName]KindYield
	// Probes is what has become of the probes.
	Probes ProbeCounts
	// RoundsLeft estimates how many more rounds the untried trials need, in all shards together.
	RoundsLeft int
	// Unvaried names the passing tests in which the search has nothing to vary: no request, no second goroutine and no
	// random choice.
	Unvaried []string
	// Unfocused counts the top-level Go tests that the search has left out, because the user has focused on a few specs.
	Unfocused int
	// OnlyParents reports that no test without subtests has run, as when -run has a typing error after its slash.
	OnlyParents bool
	// Advice describes hot loops, retries without back-off, recovered panics and missing capabilities.
	Advice []ControllerAdvice
	// Specs names all Ginkgo specs of the suite, whatever the filters select.
	Specs []string
	// ReadVariables names the variables that the run without faults has looked up.
	ReadVariables []string
}

// A SlowTest is a test that a search has set aside.
type SlowTest struct {
	// Detail names the test, and says how long it has run and where its time goes.
	Name, Detail string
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
	// NeedsError reports that the run had a failed request.
	NeedsError bool
	Reason     string
	// Race, if set, lets Finish analyse an unsettled or excused failure. Its ID is provisional.
	Race *Race
	// IsSequel reports that the reason is an earlier failure.
	IsSequel bool
	// FollowsLack reports that the simulation has refused a broken test something, so that the test has no verdict.
	FollowsLack bool
	// BrokenBase, if set, names the base of a change, on which a broken test fails too.
	BrokenBase string
	// IsolationDoubt is that of suite.SuiteResult, for a broken test. Such a test has no verdict unless a race explains its failure.
	IsolationDoubt string
}

// FailedOf returns the entry for the failure of a test.
func FailedOf(t *suite.TestRun, reason string) Failed {
	return Failed{Test: t.Test, Failure: *t.Failure, NeedsError: slices.ContainsFunc(t.Faults, suite.IsError), Reason: reason}
}

// SiteOf returns the line of a failure. A call of os.Exit has none, so its test stands in.
func SiteOf(t wire.Test, f *wire.FailedAssertion) string {
	if f.DataRace != nil {
		lines := f.DataRace.Lines()
		return lines[0] + " and " + lines[1]
	}
	if f.Place.File == "" {
		return t.Name
	}
	return f.Place.String()
}

// WithFailed adds a failure to a list that has one entry for each line and reason.
func WithFailed(all []Failed, f Failed) []Failed {
	if slices.ContainsFunc(all, func(known Failed) bool {
		areBothSequels := known.IsSequel && f.IsSequel
		hasSameReason := known.Reason == f.Reason || areBothSequels
		return SiteOf(known.Test, &known.Failure) == SiteOf(f.Test, &f.Failure) && hasSameReason && known.NeedsError == f.NeedsError
	}) {
		return all
	}
	return append(all, f)
}

// A KindName names a kind of fault.
type KindName string

// The kinds that have fields of their own in stored reports. Any other kind declares its name in its own folder.
const (
	// OfRequests includes the rounds that only have another seed.
	OfRequests KindName = "requests"
	OfStalls   KindName = "stalls"
	OfClock    KindName = "clock"
)

// These stand for the other uses of a search's time in SuiteReport.Yields. They have no trials.
const (
	OfProbes     KindName = "probes"
	OfReference  KindName = "without faults"
	OfKnownRaces KindName = "known findings"
	OfAnalyses   KindName = "analyses"
)

// A PlanProgress says how far all searches of a suite have come together.
type PlanProgress struct {
	// Searches includes this search, and EarlierRounds does not include its rounds.
	Searches, EarlierRounds int
	// Covered counts the planned trials of this shard that any search has run, and Current those that have had the present binary.
	Covered, Current int
}

// A KindYield compares the cost of one kind's runs with their use.
type KindYield struct {
	Runs, Findings int
	// Took is the real time of those runs, so it differs between two equal searches.
	Took time.Duration
}

// A TrialCount says how far a search has come with one kind of fault.
type TrialCount struct {
	// Planned counts the trials that together cover each place of each test once, and Tried those of them that have run.
	Planned, Tried int
}

// AllTrials adds up the trials of all kinds.
func (r *SuiteReport) AllTrials() (sum TrialCount) {
	for _, count := range r.Trials {
		sum.Planned += count.Planned
		sum.Tried += count.Tried
	}
	return sum
}

// TimeOfRound returns the mean real time of a round, without the analyses of its failures, or 0 before the first round.
func (r *SuiteReport) TimeOfRound() time.Duration {
	var took time.Duration
	for kind := range r.Trials {
		took += r.Yields[kind].Took
	}
	return took / time.Duration(max(r.Rounds, 1))
}

// A StuckRound is a round in which the suite has neither passed nor failed, as when a fault makes a controller spin. A
// round that the end of the search has cut short is not one.
type StuckRound struct {
	// Number is that of the round, from 1.
	Number int
	// Detail says why the run has hung or was abandoned, and Tests are the innermost tests that were running.
	Detail string
	Tests  []wire.Test
	// Schedule has the tests that had begun, with their faults until then. It has no entries if none had begun.
	Schedule Schedule
}

// String describes the round in one clause.
func (r *StuckRound) String() string {
	text := fmt.Sprintf("schedule %d got stuck", r.Number)
	var names []string
	for _, test := range r.Tests {
		names = append(names, fmt.Sprintf("%q", test.Name))
	}
	if names != nil {
		text += " during " + strings.Join(names, " and ")
	}
	if faults := r.Schedule.Faults(); len(faults) > 0 {
		text += " after a fault at " + faults[len(faults)-1].Point
	}
	return text + ": " + r.Detail
}
