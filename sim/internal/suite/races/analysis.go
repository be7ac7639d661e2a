package races

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// An analysis turns a suspect into a race.
type analysis struct {
	task    *loop.T
	search  *search
	suspect *suspect
	smallestFailure
	// known holds the runs so far.
	known map[runKey]*suite.SuiteResult
	// allowsShortcuts is set during the first attempt of reduceQuickly, and tookShortcut if a run of that attempt has taken one.
	allowsShortcuts, tookShortcut bool
	// neededShortcuts holds the shortcuts of a failing run whose schedule has passed without them.
	neededShortcuts []wire.Shortcut
	// isCutShort reports that the end of the search has prevented a run.
	isCutShort bool
}

// A smallestFailure is the smallest schedule that is known to fail.
type smallestFailure struct {
	schedule Schedule
	// result is the run of the schedule, and failing the suspect's test in that run.
	result  *suite.SuiteResult
	failing *suite.TestRun
}

// A runKey identifies a run of an analysis.
type runKey struct {
	schedule     string
	hasShortcuts bool
}

// keyOf returns the key of a schedule's run without shortcuts.
func keyOf(s Schedule) runKey {
	text := fmt.Sprint(s.Seed, s.Goroutines)
	for _, e := range s.Entries {
		text += e.Name + "\n" + faults.Identify(e.Faults)
	}
	return runKey{schedule: text}
}

func newAnalysis(t *loop.T, s *search, found *suspect) *analysis {
	return &analysis{task: t, search: s, suspect: found, known: map[runKey]*suite.SuiteResult{}}
}

// runChanged runs a schedule after a change to its case. The result is empty if no time is left.
func (a *analysis) runChanged(s Schedule, change func(*suite.Invocation)) *suite.SuiteResult {
	c := a.search.Suite.Case(s.Seed, s.Plan())
	c.Plan.AllowsShortcuts = a.allowsShortcuts
	change(&c)
	if !stop.Hurried(a.task.Context()) {
		if r := a.search.runner.One(a.task, c); r != nil {
			a.tookShortcut = a.tookShortcut || r.Shortcuts != nil
			return r
		}
	}
	a.isCutShort = true
	return &suite.SuiteResult{}
}

// run runs each schedule once, or twice if the first run has taken a shortcut that the analysis no longer allows.
func (a *analysis) run(s Schedule) *suite.SuiteResult {
	key := keyOf(s)
	if r := a.known[key]; r != nil {
		return r
	}
	key.hasShortcuts = true
	if r := a.known[key]; r != nil && a.allowsShortcuts {
		a.tookShortcut = true
		return r
	}
	r := a.runChanged(s, func(*suite.Invocation) {})
	key.hasShortcuts = r.Shortcuts != nil
	a.known[key] = r
	return r
}

// testIn returns the suspect's test in a run. The result is empty if the run has not reached the test.
func (a *analysis) testIn(r *suite.SuiteResult) *suite.TestRun {
	if t := r.Test(a.suspect.test.Name); t != nil {
		return t
	}
	return &suite.TestRun{}
}

// storyIn is like testIn, but has the operations of the earlier tests too. Their points are then ambiguous.
func (a *analysis) storyIn(r *suite.SuiteResult) *suite.TestRun {
	story := *a.testIn(r)
	story.Operations = nil
	for _, t := range r.Tests {
		story.Operations = append(story.Operations, t.Operations...)
	}
	return &story
}

// operations returns those of all tests in the smallest failing run.
func (a *analysis) operations() []*suite.Operation { return a.storyIn(a.result).Operations }

func sameFailure(a, b *wire.FailedAssertion) bool {
	if b.DataRace != nil {
		return a != nil && a.DataRace != nil && a.DataRace.Lines() == b.DataRace.Lines()
	}
	return a != nil && a.Place == b.Place && slices.Equal(a.Stack, b.Stack)
}

func (a *analysis) failsAgain(t *suite.TestRun) bool {
	return sameFailure(t.Failure, a.suspect.test.Failure)
}

// fails reports whether a schedule gives the suspect's failure. The first question about a schedule costs a run.
func (a *analysis) fails(s Schedule) bool {
	test := a.testIn(a.run(s))
	return a.failsAgain(test) && a.keepsGoal(test) && keepsDeadlock(a, s, test)
}

// adopt makes a schedule that fails the smallest one.
func (a *analysis) adopt(s Schedule) {
	a.schedule = s
	a.result = a.run(s)
	a.failing = a.testIn(a.result)
}

// adoptIfFails adopts a schedule if it gives the suspect's failure, and reports whether it does.
func (a *analysis) adoptIfFails(s Schedule) bool {
	fails := a.fails(s)
	if fails {
		a.adopt(s)
	}
	return fails
}

// plain returns the schedule of the same tests without any bad luck.
func (a *analysis) plain(s Schedule) Schedule {
	if len(s.Faults()) == 0 {
		s.Seed, s.Goroutines = a.search.Suite.Seed, 0
	}
	return s.withoutFaults()
}
