package races

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// ClassText is like RaceClass.Text, but speaks of a controller only if requests race. Goroutines may race in any code.
func (r *Race) ClassText() string {
	if r.Advice != "" {
		return "advice"
	}
	if r.Schedule.Probe != nil {
		return r.Class.Text()
	}
	if r.IsTimeout {
		return "timeout"
	}
	hasRequest := slices.ContainsFunc(r.Schedule.Faults(), func(f engine.Fault) bool { return !suite.IsStall(f) })
	if r.Class == ControllerBug && !hasRequest {
		return "bug of the code"
	}
	return r.Class.Text()
}

// FailedAssertion returns the side of a race that is its failure.
func FailedAssertion(r *Race) RaceSide {
	return RaceSide{Text: "the test fails", Stack: r.Failure.Stack}
}

// AddFailure counts one more failure with the race's cause.
func (r *Race) AddFailure(test string, place wire.StackLine) {
	r.Runs++
	if test != r.Test.Name && !slices.Contains(r.Also, test) {
		r.Also = append(r.Also, test)
	}
	isListed := place == r.Failure.Place || slices.Contains(r.AlsoAt, place)
	if r.Culprits != nil && place.File != "" && !isListed {
		r.AlsoAt = append(r.AlsoAt, place)
	}
}

// SetFailure replaces the failure. The sides and the cause of a data race follow, since its accesses may come in either order.
func (r *Race) SetFailure(f *wire.FailedAssertion) {
	r.Failure = *f
	if f.DataRace == nil {
		return
	}
	r.Sides = []RaceSide{sideOfAccess("a goroutine", f.DataRace.Accesses[1]), sideOfAccess("another goroutine", f.DataRace.Accesses[0])}
	r.Cause = cmp.Or(f.Stack...)
}

func sideOfAccess(subject string, access wire.MemoryAccess) RaceSide {
	if len(access.Creation) > 0 {
		subject += fmt.Sprintf(" (started at %s)", access.Creation[0])
	}
	text := fmt.Sprintf("%s %ss", subject, access.Kind)
	switch site := access.Site; {
	case access.Line().File == "":
		text += " at a line that the race detector has lost"
	case len(access.Stack) == 0:
		text += fmt.Sprintf(" in %s at %s", site.Function, site)
	case site.File != "" && site.Function != access.Stack[0].Function:
		text += " through " + site.Function
	}
	return RaceSide{Text: text, Stack: access.Stack}
}

// A ProbeVerdict is what the finding of a probe has beyond a race. Title says what goes wrong, and Fix what to change.
type ProbeVerdict struct {
	// Kind is that of the violation's object. It is empty for a panic, and in the files of older releases.
	Kind       string
	Rule       probes.ProbeRule
	Title, Fix string
}

// IsOfFailingTest reports whether a finding is not that of a probe, which is only advice.
func IsOfFailingTest(r *Race) bool { return r.Schedule.Probe == nil }

// A Race is one cause of failing tests, with its smallest schedule. Its files are relative to the suite's module.
type Race struct {
	ID string
	// OtherIDs is empty for a race that was read from a file.
	OtherIDs OtherIDs
	Class    RaceClass
	// DecidedBy names the rule that has given the class. It is empty for a race that was read from a file, or that needs no rule.
	DecidedBy string
	// Test fails with Failure under Schedule.
	Test     wire.Test
	Failure  wire.FailedAssertion
	Schedule Schedule
	// Kubernetes is the version on which the test has failed.
	Kubernetes kubeversion.Version
	// Trigger describes the schedule, and Evidence what the control runs have shown, with one clause in each entry.
	Trigger, Evidence []string
	// Sides are the operations that race, in the order in which the failing run has them.
	Sides []RaceSide
	// Waits says who waits for whom in a deadlock, with one clause for each goroutine.
	Waits []string
	// Cause is the line to look at.
	Cause wire.StackLine
	// Culprits name what a fix would change, if that is known. Races of one search that share a culprit have one fix.
	Culprits []string
	// Stalled holds the runquery.StalledActivities of a race that only stalls goroutines. It is empty for one that was read from a file.
	Stalled []string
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
	// IsOutsideTests reports that all tests pass, and that Failure is that of the set-up, the clean-up or the process. Test is the
	// last test that runs.
	IsOutsideTests bool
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

// A RaceSide is one of two operations that race.
type RaceSide struct {
	// Text is a clause such as "the test gets Pod default/web".
	Text string
	// Stack holds the lines of the suite's module, innermost first. It is empty for the request of a library.
	Stack []wire.StackLine
	// Test and Point find the operation in the run of the race's schedule. Both are empty for the failed assertion, and for
	// an operation that the run has not come to.
	Test, Point string
}

// String returns the text with the line and its caller.
func (s RaceSide) String() string {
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

// MayHaveClass reports whether a failure of some class may be the saved race. Another stall may decide what the saved one has not.
func (r *Race) MayHaveClass(class RaceClass) bool {
	if r.Class == ControllerBug && class == Undecided && !ChangesTiming(r.Schedule) { // only pinpoint decides the class of a map loop
		return true
	}
	if r.Class == class {
		return true
	}
	mayBeDecidedLater := r.IsUnfinished || r.Schedule.HasOnlyStalls()
	return r.Class == Undecided && mayBeDecidedLater
}
