package histories

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// maxSteered bounds the fields, or the actions, for which one call queues histories.
const maxSteered = 4

// EditFirst makes the next histories set and remove a field, such as spec.tls, and the first fields below it.
func (s *Subject) EditFirst(path string) {
	left := maxSteered
	for i := range s.Fields {
		f := &s.Fields[i]
		if name := f.Path.String(); left == 0 || name != path && !strings.HasPrefix(name, path+".") {
			continue
		}
		left--
		for _, p := range firstProbes(f) {
			s.queueHistory(urgent, workload.History{Initial: p.states[0]})
			s.queueHistory(urgent, edit{to: p.states[0]}.history())
			s.queueHistory(urgent, edit{from: p.states[0]}.history())
		}
	}
}

// ContinueFirst makes the next histories continue h with one more action each.
func (s *Subject) ContinueFirst(h workload.History) {
	for _, action := range s.actions[:min(len(s.actions), maxSteered)] {
		longer := h
		longer.Steps = append(slices.Clone(h.Steps), workload.Step{Action: action})
		s.queueHistory(urgent, longer)
	}
}
