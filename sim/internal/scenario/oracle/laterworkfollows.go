package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

var laterWorkFollowsOracle = Oracle{
	Name:       "later-work-follows",
	Holds:      "later Jobs and existing claims follow the spec",
	Fails:      "later Jobs or existing claims do not follow the spec:",
	Premise:    "an edit or a disturbance of a custom resource that has Jobs or claims",
	Describe:   describeLaterWork,
	SuitsCron:  true,
	HasExcuses: true,
	Plan:       planLaterWork,
	Traits:     Traits{WaitsForTimers: true},
	suspects:   (*judge).laterWork,
}

// The ways in which later work goes wrong.
const (
	endsSchedule state.Change = "ends-schedule"
	outdatedJob  state.Change = "outdated-job"
	smallClaim   state.Change = "small-claim"
)

func (j *judge) laterWork() ([]state.Diff, run.Reason) {
	if len(j.specs()) == 0 || j.history.incomparable() != "" || !j.history.differs {
		return nil, ""
	}
	isClaim := func(o *state.Object) bool { return o.Ref.Kind == "PersistentVolumeClaim" }
	j.hasPremise = len(jobsOf(j.ledger)) > 0 || slices.ContainsFunc(j.ledger.Objects, isClaim)
	if diffs, reason := j.endedSchedules(); len(diffs) > 0 || reason != "" {
		return diffs, reason
	}
	claims, reason := j.lasting(j.smallClaims)
	diffs := j.unclaimed(append(j.outdatedJobs(), claims...))
	if len(claims) > 0 && j.seemsToDefer(j.reference(false)) {
		return unlessExcused(diffs, AwaitsUser, func(d state.Diff) bool { return d.Change == smallClaim })
	}
	return diffs, reason
}

// claimSize is the field of a claim that an expansion changes.
const claimSize = "spec.resources.requests.storage"

// smallClaims returns the claims that are smaller than those of a fresh object, although their class lets them grow.
// The other oracles do not compare a claim that a StatefulSet has created. An operator that reports the edit as a
// problem, or that still waits for its application, is not at fault.
func (j *judge) smallClaims(l *state.Ledger) (all []state.Diff) {
	if len(j.history.edits) == 0 || j.Unanswered || len(j.claimed) > 0 {
		return nil
	}
	end := l.End()
	for _, o := range end.Sorted() {
		if o.Ref.Kind != "PersistentVolumeClaim" || o.Creator() != state.ByCluster || o.Terminating() || !isExpandable(o.Content(), end) ||
			jsonobj.String(o.Content(), "status", "phase") != "Bound" || j.reference(false).state.Objects[o.Ref] == nil {
			continue
		}
		want, has := j.reference(false).state.Objects[o.Ref].Last().Fields().Leaves[claimSize], o.Last().Fields().Leaves[claimSize]
		wanted, _ := resource.ParseQuantity(fmt.Sprint(want)) // the server has validated both
		size, _ := resource.ParseQuantity(fmt.Sprint(has))
		if size.Cmp(wanted) < 0 {
			all = append(all, breach(o, claimSize, smallClaim, want, has))
		}
	}
	if len(all) == 0 {
		return nil
	}
	if errors := complaintsIn(l, j.history.lastEdit(), len(l.Trace.Steps)); errors.persistent || errors.invalid || !end.Healthy() || j.declines(j.reference(false)) {
		return nil
	}
	return all
}

// jobsOf returns the Jobs that the operator has created in a run, oldest first.
func jobsOf(l *state.Ledger) []*state.Object {
	return slices.DeleteFunc(slices.Clone(l.Objects), func(o *state.Object) bool { return o.Ref.Kind != "Job" || o.Creator() != state.ByOperator })
}

// seriesOf returns the Jobs that have the same role as one Job.
func seriesOf(job *state.Object, all []*state.Object) []*state.Object {
	return slices.DeleteFunc(slices.Clone(all), func(o *state.Object) bool { return state.RoleOf(o) != state.RoleOf(job) })
}

// missedJobs is by how many Jobs a run must fall behind its reference run, which lasts a few minutes longer.
const missedJobs = 3

// endedSchedules returns the failed Jobs after which no other follows, although Jobs keep coming in a run without the
// failure.
func (j *judge) endedSchedules() ([]state.Diff, run.Reason) {
	if !slices.ContainsFunc(j.specs(), func(m *manifest) bool { return state.HasSchedule(m.final) }) {
		return nil, ""
	}
	diffs, reason := j.lasting(func(l *state.Ledger) (all []state.Diff) {
		jobs := jobsOf(l)
		for _, job := range jobs {
			if series := seriesOf(job, jobs); job == series[len(series)-1] && jsonobj.Condition(job.Content(), "Failed")["status"] == "True" {
				all = append(all, breach(job, "", endsSchedule, nil, job.Ref.Name))
			}
		}
		return all
	})
	return state.Where(diffs, func(d state.Diff) bool {
		later := seriesOf(d.FoundObject, jobsOf(j.waited()))
		return later[len(later)-1].UID() == d.FoundObject.UID() && len(seriesOf(d.FoundObject, j.reference(true).jobs)) >= len(later)+missedJobs
	}), reason
}

// outdatedJobs compares the Jobs that begin after the last edit with those of a fresh object. The Jobs of a series may
// rightly differ, as full and incremental backups do. A difference therefore counts only if it is in a value that the
// edit has changed.
func (j *judge) outdatedJobs() (all []state.Diff) {
	h, jobs := j.history, jobsOf(j.ledger)
	if len(h.edits) == 0 {
		return nil
	}
	for _, job := range jobs {
		series := seriesOf(job, jobs)
		if job != series[len(series)-1] || series[0].Created() > h.edits[0] || j.Trace.Steps[job.Created()].At < j.Trace.Steps[h.lastEdit()].At+state.Transient {
			continue
		}
		if diffs := state.Where(j.templateDiffs(job, false), j.isEdited); len(diffs) > 0 {
			all = append(all, alsoIn(diffs, j.templateDiffs(job, true))...)
		}
	}
	return all
}

// templateDiffs compares the pod template of a Job with that of the newest Job of its series in a reference run.
func (j *judge) templateDiffs(job *state.Object, second bool) (all []state.Diff) {
	fresh := seriesOf(job, j.reference(second).jobs)
	if len(fresh) == 0 {
		return nil
	}
	want, got := fresh[len(fresh)-1].Revisions[0].Fields().Leaves, job.Revisions[0].Fields().Leaves
	for _, field := range sets.List(sets.KeySet(want).Union(sets.KeySet(got))) {
		if strings.HasPrefix(field, "spec.template.spec.") && !state.Alike(want[field], got[field], state.Blur) {
			all = append(all, breach(job, field, outdatedJob, want[field], got[field]))
		}
	}
	return all
}

// isEdited reports whether only the expected value of a difference has a text that an edit has added to a spec, or
// only the found value one that an edit has removed.
func (j *judge) isEdited(d state.Diff) bool {
	hasOnly := func(value, other any, of, without map[string]any) bool {
		others := jsonobj.Texts(without["spec"])
		return slices.ContainsFunc(jsonobj.Texts(of["spec"]), func(text string) bool {
			return !slices.Contains(others, text) && state.HasWord(fmt.Sprint(value), text, nil) && !state.HasWord(fmt.Sprint(other), text, nil)
		})
	}
	return slices.ContainsFunc(j.specs(), func(m *manifest) bool {
		return hasOnly(d.Expected, d.Found, m.final, m.initial) || hasOnly(d.Found, d.Expected, m.initial, m.final)
	})
}

func describeLaterWork(d state.Difference) Breach {
	if d.Change == smallClaim {
		return Breach{
			Mistake: string(d.Change),
			Culprit: Creator,
			Title:   nameOf(d.Object) + " does not grow after its size is raised",
			Effect:  fmt.Sprintf("%s requests %v, but that of a fresh object %v, and its class allows expansion", nameOf(d.Object), d.Found, d.Expected),
			Remedy:  "patch the existing claims, which a StatefulSet never does, or reject the edit",

			RejectingFixes: true,
		}
	}
	if d.Change == endsSchedule {
		return Breach{
			Mistake: string(d.Change),
			Culprit: Creator,
			Title:   "the schedule ends after " + nameOf(d.Object) + " fails",
			Effect:  "no Job follows the failed " + nameOf(d.Object) + ", although Jobs keep coming if it succeeds",
			Remedy:  "count a Job with the condition Failed as finished",
		}
	}
	b := Breach{
		Mistake: string(d.Change),
		Culprit: Creator,
		Title:   nameOf(d.Object) + " is created from the spec before the edit",
		Remedy:  "read the object again when the Job is due, instead of keeping a copy",
	}
	switch d.Change = state.Changed; {
	case d.Found == nil:
		d.Change = state.Missing
	case d.Expected == nil:
		d.Change = state.Extra
	}
	b.Effect = d.String()
	return b
}

// maxSchedules is how many fields with a cron schedule get histories.
const maxSchedules = 2

// everyMinute are the ways to write a schedule that a short run can observe. Some libraries expect seconds first.
var everyMinute = []string{"* * * * *", "*/1 * * * *", withSeconds, "@every 1m"}

const withSeconds = "0 * * * * *"

// spellingsLike returns everyMinute, beginning with the spelling that has seconds if a schedule has them.
func spellingsLike(schedule any) []string {
	if text, _ := schedule.(string); len(strings.Fields(text)) == len(strings.Fields(withSeconds)) {
		return append([]string{withSeconds}, everyMinute...)
	}
	return everyMinute
}

func planLaterWork(p *Pass) {
	planSchedules(p)
	planGrowth(p)
}

// planSchedules queues a creation for each field that holds a schedule, with a schedule of every minute.
func planSchedules(p *Pass) {
	left := maxSchedules
	for i := range p.Fields {
		f := &p.Fields[i]
		own, _ := f.Path.Get(p.Manifest)
		if left == 0 || !slices.ContainsFunc([]any{own, f.Default, f.Values[0].Value}, isSchedule) {
			continue
		}
		for _, schedule := range spellingsLike(cmp.Or(own, f.Default, f.Values[0].Value)) {
			h := action.History{Initial: []delta.FieldChange{f.Values[0]}}
			h.Initial[0].Value = schedule
			if text, _ := own.(string); slices.Contains(everyMinute, text) {
				h.Initial = nil
			}
			if !h.Script(&p.Target).Unusable {
				left--
				p.Spawn(action.Contracts, func(t *PlanTask) { disturbSchedule(p, t, h, f) })
				break
			}
		}
	}
}

// maxGrownFields bounds the fields that the edit of planGrowth raises.
const maxGrownFields = 200

// planGrowth queues an edit that raises each field which has the size of one of the claims in the creation's run.
func planGrowth(p *Pass) {
	var sizes []string
	for _, o := range state.NewLedger(p.Creation.Trace, p.Processes).Objects {
		if o.Ref.Kind == "PersistentVolumeClaim" && o.Creator() == state.ByCluster {
			sizes = append(sizes, jsonobj.Format(o.Last().Fields().Leaves[claimSize]))
		}
	}
	var edits []action.Transition
	for _, f := range p.LeafFields() {
		own, _ := f.Path.Get(p.Manifest)
		text := f.Path.String() + jsonobj.Format([]any{own, f.Default})
		if !f.Immutable && !strings.Contains(text, "memory") && slices.ContainsFunc(sizes, func(size string) bool { return strings.Contains(text, size) }) {
			edits = append(edits, action.Transition{To: f.Values[:1]})
		}
	}
	if groups := action.Pack(edits, maxGrownFields); len(groups) > 0 {
		p.QueueCombined(action.Contracts, groups[0].History())
	}
}

func isSchedule(value any) bool {
	text, isText := value.(string)
	return isText && state.CronSchedule.MatchString(text)
}

// disturbSchedule tries a creation. If that shows a series of Jobs, it queues a failure of a Job and an edit.
func disturbSchedule(p *Pass, t *PlanTask, h action.History, schedule *delta.FieldChanges) {
	created := t.Try(h)
	if !created.IsJudged() {
		return
	}
	seen := map[engine.Ref]bool{}
	for _, o := range jobsOf(state.NewLedger(created.Run.Trace, p.Processes)) {
		if role := state.RoleOf(o); !seen[role] {
			seen[role] = true
			continue
		}
		for _, act := range []action.Action{action.FailJob{Key: o.Ref.Key()}, action.Edit{Changes: jobEdits(p, h.Initial, schedule)}} {
			p.Queue(action.Contracts, action.Sequence(act).From(h.Initial...))
		}
		return
	}
}

// jobEdits returns changes that probably reach a Job: the ordinary ones, and those of the texts beside its schedule.
func jobEdits(p *Pass, initial []delta.FieldChange, schedule *delta.FieldChanges) []delta.FieldChange {
	manifest := delta.Apply(p.Manifest, initial...)
	all := slices.DeleteFunc(action.OrdinaryChanges(p.Subject), func(c delta.FieldChange) bool { return slices.Equal(c.Path, schedule.Path) })
	for _, f := range p.Fields {
		old, _ := f.Path.Get(manifest)
		if _, isText := old.(string); !isText || f.Present || f.Immutable || isSchedule(old) || !slices.Equal(f.Path.Parent(), schedule.Path.Parent()) {
			continue
		}
		if i := slices.IndexFunc(f.Values, func(c delta.FieldChange) bool { return c.Value != old }); i >= 0 {
			all = append(all, delta.FieldChange{Path: f.Path, Value: f.Values[i].Value, Objects: f.Values[i].Objects})
		}
	}
	return all
}
