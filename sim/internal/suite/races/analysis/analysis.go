package analysis

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A FailureAnalysis holds one failure while it is shrunk, classified and explained, and makes the runs that those stages ask for.
type FailureAnalysis struct {
	task      *loop.T
	runner    *SuiteRunner
	Knowledge *SuiteKnowledge
	Seen      *SeenFailure
	smallestFailure
	// known holds the runs so far.
	known map[runKey]*suite.SuiteResult
	// answers holds the results of Once.
	answers map[any]any
	// allowsShortcuts is set during the first attempt of ReduceQuickly, and tookShortcut if a run of that attempt has taken one.
	allowsShortcuts, tookShortcut bool
	// NeededShortcuts holds the shortcuts of a failing run whose schedule has passed without them.
	NeededShortcuts []wire.Shortcut
	// IsCutShort reports that the end of the search has prevented a run.
	IsCutShort bool
	// StuckRuns counts the runs that have had no verdict.
	StuckRuns int
	// LacksResync reports that the binary could not make a control run that enqueues keys again, which might have shown a bug.
	LacksResync bool
	// RepairingWrites are the writes of controllers after which a test has passed, in a control run that has enqueued keys again.
	RepairingWrites []*suite.Operation
}

// A smallestFailure is the smallest schedule that is known to fail.
type smallestFailure struct {
	Schedule races.Schedule
	// Result is the run of the schedule, and Failing the suspect's test in that run.
	Result  *suite.SuiteResult
	Failing *suite.TestRun
}

// A runKey identifies a run of an analysis.
type runKey struct {
	schedule     string
	hasShortcuts bool
}

// keyOf returns the key of a schedule's run without shortcuts.
func keyOf(s races.Schedule) runKey {
	text := fmt.Sprint(s.Seed, s.Goroutines)
	for _, e := range s.Entries {
		text += e.Name + "\n" + faults.Identify(e.Faults)
	}
	return runKey{schedule: text}
}

// SuiteKnowledge is what a search has learned about the tests of its suite, and shares with its analyses.
type SuiteKnowledge struct {
	// goal is nil unless the search is for a reported failure.
	goal *races.ReportedFailure
	// IsSearched holds the names of the tests that get faults, and IsBroken the tests that fail without any.
	IsSearched map[string]bool
	IsBroken   map[wire.Test]bool
	// Prerequisites says for each test how many shrunk failures have needed it to run first.
	Prerequisites map[string]int
}

// NewKnowledge returns the knowledge before the first run. goal may be nil.
func NewKnowledge(goal *races.ReportedFailure) *SuiteKnowledge {
	return &SuiteKnowledge{goal: goal, IsSearched: map[string]bool{}, IsBroken: map[wire.Test]bool{}, Prerequisites: map[string]int{}}
}

// New returns the analysis of a failure that has not been shrunk.
func New(t *loop.T, runner *SuiteRunner, knowledge *SuiteKnowledge, found *SeenFailure) *FailureAnalysis {
	return &FailureAnalysis{task: t, runner: runner.withOvertime(), Knowledge: knowledge, Seen: found, known: map[runKey]*suite.SuiteResult{}}
}

// OfSchedule returns the analysis of a schedule that needs no shrinking. r is the run of that schedule.
func OfSchedule(t *loop.T, runner *SuiteRunner, schedule races.Schedule, r *suite.SuiteResult) *FailureAnalysis {
	test := r.Test(schedule.Last().Name)
	a := New(t, runner, NewKnowledge(nil), &SeenFailure{Test: test})
	a.smallestFailure = smallestFailure{Schedule: schedule, Result: r, Failing: test}
	return a
}

// RunCount counts the different schedules that the analysis has run.
func (a *FailureAnalysis) RunCount() int { return len(a.known) }

// Suite returns the suite of the failure.
func (a *FailureAnalysis) Suite() *suite.BuiltSuite { return a.runner.Suite }

// RunChanged runs a schedule after a change to its case. The result is empty if no time is left.
func (a *FailureAnalysis) RunChanged(s races.Schedule, change func(*suite.Invocation)) *suite.SuiteResult {
	c := a.Suite().Case(s.Seed, s.Plan())
	c.Plan.AllowsShortcuts = a.allowsShortcuts
	change(&c)
	if !stop.Hurried(a.task.Context()) {
		if r := a.runner.One(a.task, c); r != nil {
			a.tookShortcut = a.tookShortcut || r.Shortcuts != nil
			if !r.HasVerdict() {
				a.StuckRuns++
			}
			return r
		}
	}
	a.IsCutShort = true
	return &suite.SuiteResult{}
}

// Run runs each schedule once, or twice if the first run has taken a shortcut that the analysis no longer allows.
func (a *FailureAnalysis) Run(s races.Schedule) *suite.SuiteResult {
	key := keyOf(s)
	if r := a.known[key]; r != nil {
		return r
	}
	key.hasShortcuts = true
	if r := a.known[key]; r != nil && a.allowsShortcuts {
		a.tookShortcut = true
		return r
	}
	r := a.RunChanged(s, func(*suite.Invocation) {})
	key.hasShortcuts = r.Shortcuts != nil
	a.known[key] = r
	return r
}

// TestIn returns the suspect's test in a run. The result is empty if the run has not reached the test.
func (a *FailureAnalysis) TestIn(r *suite.SuiteResult) *suite.TestRun {
	if t := r.Test(a.Seen.Test.Name); t != nil {
		return t
	}
	return &suite.TestRun{}
}

// ScenarioIn is like TestIn, but has the operations of the earlier tests too. Their points are then ambiguous.
func (a *FailureAnalysis) ScenarioIn(r *suite.SuiteResult) *suite.TestRun {
	loaded := *a.TestIn(r)
	loaded.Operations = nil
	for _, t := range r.Tests {
		loaded.Operations = append(loaded.Operations, t.Operations...)
	}
	return &loaded
}

// Operations returns those of all tests in the smallest failing run.
func (a *FailureAnalysis) Operations() []*suite.Operation { return a.ScenarioIn(a.Result).Operations }

// SameFailure reports whether a, which may be nil, fails at the lines of b.
func SameFailure(a, b *wire.FailedAssertion) bool {
	if b.DataRace != nil {
		return a != nil && a.DataRace != nil && a.DataRace.Lines() == b.DataRace.Lines()
	}
	return a != nil && a.Place == b.Place && slices.Equal(a.Stack, b.Stack)
}

// FailsAgain reports whether a test has the failure under analysis.
func (a *FailureAnalysis) FailsAgain(t *suite.TestRun) bool {
	return SameFailure(t.Failure, a.Seen.Test.Failure)
}

// Fails reports whether a schedule gives the suspect's failure. The first question about a schedule costs a run.
func (a *FailureAnalysis) Fails(s races.Schedule) bool {
	test := a.TestIn(a.Run(s))
	return a.FailsAgain(test) && a.keepsGoal(test) && keepsDeadlock(a, s, test)
}

// Adopt makes a schedule that fails the smallest one.
func (a *FailureAnalysis) Adopt(s races.Schedule) {
	a.Schedule = s
	a.Result = a.Run(s)
	a.Failing = a.TestIn(a.Result)
	a.answers = nil
}

// AdoptIfFails adopts a schedule if it gives the suspect's failure, and reports whether it does.
func (a *FailureAnalysis) AdoptIfFails(s races.Schedule) bool {
	fails := a.Fails(s)
	if fails {
		a.Adopt(s)
	}
	return fails
}

// Plain returns the schedule of the same tests without any bad luck.
func (a *FailureAnalysis) Plain(s races.Schedule) races.Schedule {
	if len(s.Faults()) == 0 {
		s.Seed, s.Goroutines = a.Suite().Seed, 0
	}
	return s.WithoutFaults()
}

// keepsDeadlock reports whether a smaller schedule still has the suspect's deadlock. A stall alone may fail the same line.
func keepsDeadlock(a *FailureAnalysis, s races.Schedule, t *suite.TestRun) bool {
	wanted := runquery.DecisiveDeadlock(a.Seen.Test.Failure, s)
	found := runquery.DecisiveDeadlock(t.Failure, s)
	if wanted == nil {
		return true
	}
	return found != nil && found.Shape >= wanted.Shape
}

// keepsGoal reports whether a failure at the suspect's line is still the reported one, if the suspect's is. A report may
// identify its failure by the message, which a smaller schedule can change.
func (a *FailureAnalysis) keepsGoal(test *suite.TestRun) bool {
	goal := a.Knowledge.goal
	return !goal.IsMetBy(a.Seen.Test.Test, a.Seen.Test.Failure) || goal.IsMetBy(test.Test, test.Failure)
}

// SiblingsIn returns the entries of the other specs in the suspect's Ordered container.
func (a *FailureAnalysis) SiblingsIn(all []races.FaultedTest) []races.FaultedTest {
	return slices.DeleteFunc(slices.Clone(all), func(e races.FaultedTest) bool {
		return e.Name == a.Seen.Test.Name || !slices.Contains(a.Seen.Group, e.Name)
	})
}

// HasOtherFailure reports whether a searched test other than the suspect has failed in a run.
func (a *FailureAnalysis) HasOtherFailure(r *suite.SuiteResult) bool {
	return slices.ContainsFunc(r.Tests, func(t *suite.TestRun) bool {
		return t.Failure != nil && t.Name != a.Seen.Test.Name && a.Knowledge.IsSearched[t.Name]
	})
}

// Stalls returns those of all tests in the smallest failing run.
func (a *FailureAnalysis) Stalls() []wire.AppliedStall { return runquery.StallsIn(a.Result) }

// Surveyed runs a schedule, and has each test report how its goroutines have synchronized. A survey does not change a run, so
// the result also serves Run.
func (a *FailureAnalysis) Surveyed(s races.Schedule) *suite.SuiteResult {
	r := a.RunChanged(s, func(c *suite.Invocation) { c.Plan.SurveysStalls = true })
	if key := keyOf(s); a.known[key] == nil && !a.allowsShortcuts {
		a.known[key] = r
	}
	return r
}

// Reference returns the run of the smallest schedule's tests without any bad luck.
func (a *FailureAnalysis) Reference() *suite.SuiteResult { return a.Run(a.Plain(a.Schedule)) }

// A SeenFailure is a failure as a round has shown it, before any shrinking.
type SeenFailure struct {
	// Round is the number of that round, or 0 for the reference run.
	Round int
	Test  *suite.TestRun
	// Schedule has all tests of the round that began before the failure.
	Schedule races.Schedule
	// Tests holds all tests of the round.
	Tests runquery.TestTree
	// Group holds the specs of the test's Ordered container.
	Group []string
	// FollowsFailure reports that another test has failed earlier in the round, and may have left something behind.
	FollowsFailure bool
	// IsUnprovoked reports that the round is the reference run, or that the failure is a data race.
	IsUnprovoked bool
	// IsNarrowed reports that the round has left out the tests in which it had nothing to vary.
	IsNarrowed bool
}
