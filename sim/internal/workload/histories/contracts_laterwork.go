package histories

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
)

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

// planLaterWork queues a creation for each field that holds a schedule, with a schedule of every minute.
func (k *contractor) planLaterWork() {
	s := k.subject
	left := maxSchedules
	for i := range s.Fields {
		f := &s.Fields[i]
		own, _ := f.Path.Get(s.Manifest)
		if left == 0 || !slices.ContainsFunc([]any{own, f.Default, f.Values[0].Value}, isSchedule) {
			continue
		}
		for _, schedule := range spellingsLike(cmp.Or(own, f.Default, f.Values[0].Value)) {
			h := history.History{Initial: []delta.Change{f.Values[0]}, Oracle: oracle.LaterWorkFollows}
			h.Initial[0].Value = schedule
			if text, _ := own.(string); slices.Contains(everyMinute, text) {
				h.Initial = nil
			}
			if !h.Script(&s.Target).Unusable {
				left--
				k.followUp(history.Contracts, h, func(_ *loop.T, r *simrun.Result) { k.disturbSchedule(h, f, r) })
				break
			}
		}
	}
}

// planGrowth queues an edit that raises each field which has the size of one of the claims in the creation's run.
func (k *contractor) planGrowth(creation *engine.Trace) {
	s := k.subject
	var sizes []string
	for _, o := range state.NewLedger(creation, s.Processes).Objects {
		if o.Ref.Kind == "PersistentVolumeClaim" && o.Creator() == state.ByCluster {
			sizes = append(sizes, state.AsJSON(o.Last().Fields().Leaves["spec.resources.requests.storage"]))
		}
	}
	var edits []edit
	for _, f := range s.catalogue.leafFields() {
		own, _ := f.Path.Get(s.Manifest)
		text := f.Path.String() + state.AsJSON([]any{own, f.Default})
		if !f.Immutable && !strings.Contains(text, "memory") && slices.ContainsFunc(sizes, func(size string) bool { return strings.Contains(text, size) }) {
			edits = append(edits, edit{to: f.Values[:1]})
		}
	}
	if groups := pack(edits, maxBatch); len(groups) > 0 {
		s.surveyor.queueCombined(history.Contracts, groups[0].history().JudgedBy(oracle.LaterWorkFollows))
	}
}

func isSchedule(value any) bool {
	text, isText := value.(string)
	return isText && state.CronSchedule.MatchString(text)
}

// disturbSchedule queues a failure of a Job and an edit, if the run of a history shows a series of Jobs.
func (k *contractor) disturbSchedule(h history.History, schedule *delta.Field, r *simrun.Result) {
	s := k.subject
	seen := map[engine.Ref]bool{}
	for _, o := range state.NewLedger(r.Trace, s.Processes).Objects {
		if o.Ref.Kind != "Job" || o.Creator() != state.ByOperator {
			continue
		}
		if role := state.RoleOf(o); !seen[role] {
			seen[role] = true
			continue
		}
		for _, action := range []history.Action{history.FailJob{Key: o.Ref.Key()}, history.Edit{Changes: k.jobEdits(h.Initial, schedule)}} {
			s.queueHistory(history.Contracts, history.Sequence(action).From(h.Initial...).JudgedBy(h.Oracle))
		}
		return
	}
}

// jobEdits returns changes that probably reach a Job: the ordinary ones, and those of the texts beside its schedule.
func (k *contractor) jobEdits(initial []delta.Change, schedule *delta.Field) []delta.Change {
	s := k.subject
	manifest := delta.Apply(s.Manifest, initial...)
	all := slices.DeleteFunc(history.OrdinaryChanges(s.Subject), func(c delta.Change) bool { return slices.Equal(c.Path, schedule.Path) })
	for _, f := range s.Fields {
		old, _ := f.Path.Get(manifest)
		if _, isText := old.(string); !isText || f.Present || f.Immutable || isSchedule(old) || !slices.Equal(f.Path.Parent(), schedule.Path.Parent()) {
			continue
		}
		if i := slices.IndexFunc(f.Values, func(c delta.Change) bool { return c.Value != old }); i >= 0 {
			all = append(all, delta.Change{Path: f.Path, Value: f.Values[i].Value, Objects: f.Values[i].Objects})
		}
	}
	return all
}
