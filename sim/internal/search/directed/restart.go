package directed

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxRestarts is how many runs of one start get a restart although they are no nearer than an earlier run. A restart costs
// several runs of a large controller, so not every schedule can have one.
const maxRestarts = 3

// A seemingRecovery is a run that shows all that the report does, and passes the checks of its scenario. Those checks may not
// look at what is wrong, so the run has recovered only if a restart of the controllers changes nothing.
type seemingRecovery struct {
	attempt
	// root is the progress of the start's run without faults.
	root *Nearness
}

// survivesRestart reports whether a restart was tried at the end of a run, and has changed nothing.
func survivesRestart(r *run.Result) bool {
	return slices.ContainsFunc(r.Checks, func(c check.Result) bool { return c.Name == oracle.RestartChangesNothing && c.OK && !c.Vacuous })
}

// offer takes note of a run, unless a restart has to be tried first. completes reports that the run's last fault or its
// scenario has led to the last missing line.
func (s *LogSearch) offer(a attempt, root *Nearness, completes bool) {
	seemsToRecover := a.progress.Complete() && !a.failed && s.Goal.Symptom == ""
	canLearnMore := a.start.WithRestart != nil && !a.survivesRestart
	isWorthARestart := completes && !s.ordinary && a.start.restarts < maxRestarts
	matters := isWorthARestart || a.beats(&s.nearest)
	if seemsToRecover && canLearnMore && matters {
		a.start.restarts++
		s.seeming = append(s.seeming, seemingRecovery{a, root})
		return
	}
	s.note(a)
}

// tryRestarts repeats each seeming recovery with a restart at its end. Like shrinking, this does not count against the budget.
func (s *LogSearch) tryRestarts(t *loop.T) error {
	for len(s.seeming) > 0 && !t.Stopped() && !s.Done() {
		next := s.seeming[0]
		s.seeming = s.seeming[1:]
		err := s.tryRestart(t, &next)
		s.note(next.attempt)
		if err != nil {
			return err
		}
	}
	return nil
}

// tryRestart records in a what a restart shows, and makes a finding of what the restart changes.
func (s *LogSearch) tryRestart(t *loop.T, a *seemingRecovery) (err error) {
	if a.start.restarted == nil {
		a.start.restarted = &Injectable{Trigger: a.start.Trigger, Searchable: a.start.WithRestart}
		if a.start.restarted.player, err = a.start.WithRestart.Open(t); err != nil {
			return err
		}
	}
	restarted := a.start.restarted
	if restarted.player == nil {
		return nil
	}
	r, cause := restarted.player.Probe(a.schedule, false)
	if !s.Goal.Wants(r) {
		return nil
	}
	a.judgedIn = restarted
	a.failed = cause != ""
	a.survivesRestart = survivesRestart(r)
	if s.isUnexamined(cause) {
		t.Analyse(func() { err = s.examine(t, &node{start: restarted, root: a.root}, a.schedule, cause) })
	}
	return err
}
