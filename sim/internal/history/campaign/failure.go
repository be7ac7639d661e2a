package campaign

import (
	"errors"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// reportFailure handles a generated scenario that fails without any fault, in the run that v has. retry reports
// that the failing checks were removed, so that the scenario can be searched with the others. It returns an
// error if the operator does not even start.
func (ff *FaultFree) reportFailure(t *loop.T, sc *history.Scenario, v loop.Violation) (retry bool, _ error) {
	about, r := v.About, v.Run
	if r.Status != run.Judged {
		ff.Triage.Inconclusive(about, r)
		if sc.OnlyCreates() { // the sample's other scenarios would hang too
			ff.Subject.Skipped[sc.Sample] = true
		}
		return false, nil
	}
	failed := slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return c.OK })
	named := func(names ...string) int {
		return slices.IndexFunc(failed, func(c check.Result) bool { return slices.Contains(names, c.Name) })
	}
	if i := named(check.NoPanic, check.NoExit); i >= 0 && !diagnose.RequestsKind(sc.Sample, r.Trace) {
		return false, ff.startError(failed[i].Message, r.Trace)
	}
	mayBeRejected := history.EndsWith[action.Edit](sc) || sc.SampleFirst || len(r.Failed()) == 1
	if i := named(check.TimelineHappens); i >= 0 && mayBeRejected { // the server or a webhook rejects the user's change
		ff.Subject.Skip(sc, failed[i].Message)
		ff.inconclusive = append(ff.inconclusive, sc)
		return false, nil
	}
	var names []string
	allKnown, doubtful := true, false
	for _, one := range triage.Primary(r) {
		if h := ff.histories[sc.Sample]; h != nil {
			h.Reported(&one)
		}
		names = append(names, one.Name)
		if ff.Folders.ReplacedByUser(sc.Name) {
			continue
		}
		verdict := ff.reportCheck(t, sc, v, &one)
		if verdict.Unsaved != nil {
			return false, verdict.Unsaved
		}
		allKnown = allKnown && (verdict.ID == "" || verdict.Known)
		doubtful = doubtful || verdict.Doubtful
	}
	retry = sc.SkipChecks(names)
	if !retry && !allKnown {
		ff.Triage.Findings.Blocked = true
	}
	if !retry && doubtful {
		ff.inconclusive = append(ff.inconclusive, sc)
	}
	return retry, nil
}

// startError says that the operator exits before it reads any sample. A question that the user has seen quotes the log.
func (ff *FaultFree) startError(message string, run *engine.Trace) error {
	lines := []string{"the operator does not start: " + triage.WithoutHarness(message)}
	if step := ff.Asker.Step(); step != "" {
		lines = append(lines, step)
	} else {
		for _, line := range setup.LastLogLines(run, discover.ProgramName) {
			lines = append(lines, "  "+line)
		}
	}
	return errors.New(mask.Foreign(strings.Join(lines, "\n")))
}

// reportCheck completes and reports the violation of one check in a named scenario. The verdict has no ID if the fault
// lies with the reference run instead, or with the check.
func (ff *FaultFree) reportCheck(t *loop.T, sc *history.Scenario, v loop.Violation, failed *check.Result) loop.Disposition {
	v.Check = failed.Name
	if v.Check == oracle.SameEnd && sc.Like != nil {
		if blamed, err := ff.blameReference(t, sc.Like, v.About, cause.FaultFreeCause(failed), v.Run); blamed || err != nil {
			return loop.Disposition{Unsaved: err}
		}
		if _, passing := ff.runDetailed(t, sc.Like); passing != nil && !passing.Red() {
			v.Passing = passing
		}
	}
	if v.Check == oracle.NoMoreThanNeeded && isAnotherTick(v.Run, state.NewLedger(v.Run.Trace, diagnose.Processes(ff.Subject.Operator))) {
		return loop.Disposition{}
	}
	v.Processes, v.Trigger, v.Notes = []string{sc.Sample.Process()}, TriggerOf(sc), ff.Guesses.Notes(sc, v.Run)
	v.Study, v.Judge = triage.Examine(t, v.Case, v.Run, v.Check, true), ff.judgeOf(sc)
	if len(v.Trigger) == 0 { // without a fault, the user's actions are the trigger
		v.Trigger = append(v.Trigger, sc.Script().Sentences...)
	}
	if v.Check == oracle.NoMoreThanNeeded {
		v.Why = "With a cache that never lags behind its own writes, the operator stays within this bound."
	}
	return t.Report(v)
}

// TriggerOf describes what is special about a generated scenario.
func TriggerOf(sc *history.Scenario) []string {
	kind := sc.Sample.GetKind()
	switch {
	case sc.Generated:
		return append([]string{}, sc.Script().Sentences...)
	case sc.Slow:
		return []string{"the API server is overloaded: each request takes a second"}
	case sc.SampleFirst:
		return []string{"the " + kind + " is created before the objects that it refers to"}
	case sc.Previous != nil:
		return []string{"the " + kind + " exists as in release " + sc.Previous.Release + ", and the current sample is applied over it after two minutes"}
	case sc.Like != nil && sc.Sample.Process() == discover.ProgramName:
		return []string{"the operator restarts once"}
	case sc.Like != nil:
		return []string{sc.Sample.Process() + " restarts once"}
	}
	return []string{}
}
