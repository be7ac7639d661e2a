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
	// schedule is the smallest that is known to fail. result is its run, and failing the test in that run.
	schedule Schedule
	result   *suite.SuiteResult
	failing  *suite.TestRun
	// known holds the runs so far, by their schedules.
	known map[string]*suite.SuiteResult
	// isCutShort reports that the end of the search has prevented a run.
	isCutShort bool
}

func newAnalysis(t *loop.T, s *search, found *suspect) *analysis {
	return &analysis{task: t, search: s, suspect: found, known: map[string]*suite.SuiteResult{}}
}

// runChanged runs a schedule after a change to its case. The result is empty if no time is left.
func (a *analysis) runChanged(s Schedule, change func(*suite.Invocation)) *suite.SuiteResult {
	c := a.search.Suite.Case(s.Seed, s.Plan())
	change(&c)
	if !stop.Hurried(a.task.Context()) {
		if r := a.search.run(a.task, c); r != nil {
			return r
		}
	}
	a.isCutShort = true
	return &suite.SuiteResult{}
}

// run runs each schedule once.
func (a *analysis) run(s Schedule) *suite.SuiteResult {
	key := fmt.Sprint(s.Seed, s.Goroutines)
	for _, e := range s.Entries {
		key += e.Name + "\n" + faults.Identify(e.Faults)
	}
	if a.known[key] == nil {
		a.known[key] = a.runChanged(s, func(*suite.Invocation) {})
	}
	return a.known[key]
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
	return a.failsAgain(test) && a.keepsDeadlock(s, test)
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
