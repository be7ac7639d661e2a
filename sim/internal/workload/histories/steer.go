package histories

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// maxSteered bounds the fields, or the actions, for which one call queues histories.
const maxSteered = 4

// EditFirst makes the next histories set and remove a field, such as spec.tls, and the first fields below it.
func (s *SampleSearch) EditFirst(path string) {
	for _, p := range slices.Concat(probesWithin(s.Fields, path)...) {
		s.queueHistory(history.Urgent, history.History{Initial: p.states[0]})
		s.queueHistory(history.Urgent, history.Transition{To: p.states[0]}.History())
		s.queueHistory(history.Urgent, history.Transition{From: p.states[0]}.History())
	}
}

// ContinueFirst makes the next histories continue h with one more action each.
func (s *SampleSearch) ContinueFirst(h history.History) {
	for _, action := range s.actions[:min(len(s.actions), maxSteered)] {
		longer := h
		longer.Steps = append(slices.Clone(h.Steps), history.Step{Action: action})
		s.queueHistory(history.Urgent, longer)
	}
}

// Judge runs a history of the caller's choice, and reports its failures. The history does not count towards the limit, so it
// displaces no other.
func (s *SampleSearch) Judge(t *loop.T, h history.History) {
	if s.creation.Trace != nil {
		s.try(t, history.Uncounted, Shard{}, h)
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
func (c *Campaign) passesOver(r *simrun.Result) bool {
	return c.Wants != nil && !c.Wants(r) || c.Ignores != nil && c.Ignores(r)
}
