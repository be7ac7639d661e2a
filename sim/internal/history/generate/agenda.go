package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxInconclusive is the number of hung runs after which a subject gets no more. Each costs the time of
// the watchdog.
const maxInconclusive = 2

// An agenda is what a subject has in the loop.
type agenda struct {
	budget loop.Budget
	// turns counts the tasks of each priority that have been spawned, and pending those that have not ended.
	turns, pending map[action.Priority]int
	// leftOut reports that some history other than a chain has not run, for lack of budget or time.
	leftOut bool
}

func (a *agenda) hasTasksBefore(priority action.Priority) bool {
	for p := action.Uncounted; p < priority; p++ {
		if a.pending[p] > 0 {
			return true
		}
	}
	return false
}

// later spawns a task of the subject.
func (s *SampleSearch) later(priority action.Priority, task loop.Task) {
	s.agenda.pending[priority]++
	s.campaign.spawn(s.nextTurn(priority), func(t *loop.T) {
		if mayRun := s.campaign.mayRun; mayRun != nil && priority > action.Urgent {
			t.Await(mayRun)
		}
		task(t)
		s.agenda.pending[priority]--
	})
}

// nextTurn returns a place in the loop's queue behind the subject's other tasks of the same priority. Subjects thus
// take turns within a priority.
func (s *SampleSearch) nextTurn(priority action.Priority) loop.Order {
	s.agenda.turns[priority]++
	return loop.HistoryPlace(priority).InTurn(s.agenda.turns[priority])
}

func isOfInputs(priority action.Priority) bool {
	return loop.HistoryPlace(priority).Class == loop.Worlds
}

// caseOf returns the case of a history whose run does not count towards the limit.
func (s *SampleSearch) caseOf(h action.History) loop.Case {
	return loop.Case{World: s.world, History: &h, Seed: s.campaign.Seed}
}

// counted returns the case of a history that counts as some runs, and that runs only while the limit is not reached.
func (s *SampleSearch) counted(h action.History, runs int) loop.Case {
	c := s.caseOf(h)
	c.Budget, c.Units = &s.agenda.budget, runs
	c.Moot = func() bool {
		return s.Tally.Skipped[Inconclusive] >= maxInconclusive || s.campaign.repeatsRecreation(s.Kind(), h)
	}
	return c
}

// usable returns the run of a result, or nil if its scenario could not run.
func usable(r loop.CaseResult) *run.Result {
	if r.Aborted() {
		return nil
	}
	return r.Result
}

// wasLeftOut reports whether a case has got no run although its scenario may be valid.
func wasLeftOut(r loop.CaseResult) bool { return r.Aborted() && r.Err == nil }

// run runs a history that does not count towards the limit. The result is nil if the history has not run.
func (s *SampleSearch) run(t *loop.T, h action.History) *run.Result {
	return usable(t.One(s.caseOf(h)))
}

// repeatsRecreation reports whether h would only show again, at the cost of a hot loop, that the operator
// ignores a deletion in progress.
func (c *Campaign) repeatsRecreation(kind string, h action.History) bool {
	return c.mistakes[mistake{class: ids.RecreatesChildren, subject: kind}] != nil && slices.ContainsFunc(h.Steps, func(step action.Step) bool {
		deletion, _ := step.Action.(action.Delete)
		return deletion.Propagation != ""
	})
}
