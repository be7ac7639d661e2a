package oracle

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

var ticksGiveWorkOracle = Oracle{
	Name:      "ticks-give-work",
	Holds:     "each schedule gives work",
	Fails:     "a schedule gives no work, and the status does not say why:",
	Premise:   "an edit of only numbers in a spec with a cron schedule",
	Describe:  describeIdleSchedule,
	SuitsCron: true,
	Plan:      planTicks,
	Traits:    Traits{Harm: Outage, NeedsEvidence: true, WaitsForTimers: true},
	suspects:  (*judge).idleSchedules,
}

// givesNoWork is the change of an object whose schedule has stopped giving work.
const givesNoWork state.Change = "gives-no-work"

// idleSchedules returns the objects with a cron schedule for which the operator creates nothing after an edit, although it
// keeps creating objects without that edit. The edit must leave the schedule and all switches as they are.
func (j *judge) idleSchedules() (all []state.Diff, _ run.Reason) {
	for _, m := range j.specs() {
		edited := editedFields(m.initial, m.final)
		isNumber := func(l leaf) bool { n, is := l.value.(int64); return is && n > 0 }
		if !state.HasSchedule(m.final) || len(edited) == 0 || slices.ContainsFunc(edited, func(l leaf) bool { return !isNumber(l) }) {
			continue
		}
		j.hasPremise = true
		since := j.Trace.Steps[m.edits[0]].At + state.Transient
		if len(workSince(j.ledger, since)) > 0 {
			continue
		}
		control := j.history.withManifest(m, m.initial).folded(0)
		control.Until = j.Trace.End + patience
		usual := j.Fresh(control, false)
		if usual.Broken || j.waited() == nil {
			return nil, Unfinished
		}
		expected, o := workSince(state.NewLedger(usual.Trace, j.ledger.Processes), since), j.waited().End().Objects[m.ref]
		if o == nil || len(expected) < missedJobs || len(workSince(j.waited(), since)) > 0 {
			continue
		}
		if state.ProblemOf(o.Content()) != "" || hasEnded(o) {
			return nil, RefusedInStatus
		}
		all = append(all, breach(j.end.Objects[m.ref], edited[0].field, givesNoWork, kindOf(expected[0].Ref), edited[0].value))
	}
	return all, ""
}

// workSince returns the objects that the operator creates from a time on.
func workSince(l *state.Ledger, since time.Duration) []*state.Object {
	return slices.DeleteFunc(slices.Clone(l.Objects), func(o *state.Object) bool {
		return o.Creator() != state.ByOperator || l.Trace.Steps[o.Created()].At < since
	})
}

func describeIdleSchedule(d state.Difference) Breach {
	return Breach{
		Mistake: string(givesNoWork) + " " + d.Field,
		Title:   fmt.Sprintf("the schedule of %s gives no work with %s: %v", nameOf(d.Object), d.Field, d.Found),
		Effect:  fmt.Sprintf("no %v is created at any tick, and the status of %s does not say why", d.Expected, nameOf(d.Object)),
		Remedy:  "start the work at each tick, or report in the status that a tick was missed",
		Culprit: NoCulprit,
	}
}

// shortDeadline is the shortest starting deadline, in seconds, with which Kubernetes' own CronJob is documented to work.
const shortDeadline = 10

// maxTickFields is how many numbers beside a schedule get a history.
const maxTickFields = 4

// planTicks gives each number beside the sample's schedule a small value, because a deadline or a window may then be too
// short for the operator's own delays.
func planTicks(p *Pass) {
	if !state.HasSchedule(p.Manifest) {
		return
	}
	left := maxTickFields
	for _, f := range p.Fields {
		if _, isNumber := f.Values[0].Value.(int64); !isNumber || f.Immutable || len(f.Path) != 2 || left == 0 {
			continue
		}
		left--
		h := action.Sequence(action.Edit{Changes: []delta.FieldChange{{Path: f.Path, Value: int64(shortDeadline)}}})
		p.Spawn(action.Contracts, func(t *PlanTask) {
			if o := t.Try(h); len(o.Found) > 0 {
				t.Report(BreachEvidence{Difference: o.Found[0], Run: o.Run, History: h, Marked: p.UseOf(f.Path).Shown})
			}
		})
	}
}
