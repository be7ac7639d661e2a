package generate

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxSteered bounds the fields, or the actions, for which one call queues histories.
const maxSteered = 4

// EditFirst makes the next histories set and remove a field, such as spec.tls, and the first fields below it.
func (s *SampleSearch) EditFirst(path string) {
	for _, p := range slices.Concat(probesWithin(s.Fields, path)...) {
		s.queueHistory(action.Urgent, action.History{Initial: p.states[0]})
		s.queueHistory(action.Urgent, action.Transition{To: p.states[0]}.History())
		s.queueHistory(action.Urgent, action.Transition{From: p.states[0]}.History())
	}
}

// ContinueFirst makes the next histories continue h with one more action each.
func (s *SampleSearch) ContinueFirst(h action.History) {
	for _, act := range s.actions[:min(len(s.actions), maxSteered)] {
		longer := h
		longer.Steps = append(slices.Clone(h.Steps), action.Step{Action: act})
		s.queueHistory(action.Urgent, longer)
	}
}

// Judge runs a history of the caller's choice, and reports its failures. The history does not count towards the limit, so it
// displaces no other.
func (s *SampleSearch) Judge(t *loop.T, h action.History) {
	if s.creation.Trace != nil {
		s.try(t, action.Uncounted, Shard{}, h)
	}
}

// End leaves out the histories that have not run yet. The failures so far are still analysed.
func (c *Campaign) End() {
	for _, s := range c.Subjects {
		s.agenda.budget.Limit = 0
	}
}

// probesWithin returns the first probes of the field at a path, and of each of the first fields below it.
func probesWithin(fields []delta.FieldChanges, path string) (all [][]probe) {
	for i := 0; i < len(fields) && len(all) < maxSteered; i++ {
		if probes := firstProbes(&fields[i]); len(probes) > 0 && strings.HasPrefix(fields[i].Path.String()+".", path+".") {
			all = append(all, probes)
		}
	}
	return all
}

// passesOver reports whether the failures of a run are not investigated.
func (c *Campaign) passesOver(r *run.Result) bool {
	return c.Wants != nil && !c.Wants(r) || c.Ignores != nil && c.Ignores(r)
}
