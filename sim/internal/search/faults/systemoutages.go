package faults

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// shortSystemOutage is the outage that a search injects. It outlasts ten retries of a work queue. A program that exits
// without the system does so only twice, which is no crash loop.
const shortSystemOutage = 10 * time.Second

// systemOutages returns schedules in which an external system goes down at a call that follows a timeline event, one
// for each name of a call in each window. first has the first call that changes the stored state of each system, and
// later has the others. Outages are no single faults, because recorded searches depend on the number of those.
func (g generator) systemOutages(in windows) (first, later []fault.Schedule) {
	systems := map[string]bool{}
	calls := map[write]bool{}
	for s := range g.candidateSteps(g.firstUserStep(), in) {
		if !g.reachesSystem(s) {
			continue
		}
		call := write{in.index(s.At), s.Point.Name()}
		schedule := fault.Schedule{{Point: s.Point.String(), Effect: fault.CalleeOutage(shortSystemOutage)}}
		switch {
		case len(s.Changes) > 0 && !systems[s.Point.Kind]:
			systems[s.Point.Kind] = true
			first = append(first, schedule)
		case !calls[call]:
			later = append(later, schedule)
		}
		calls[call] = true
	}
	return first, later
}

// reachesSystem reports whether a step is a call that an external system answers. A replaced function belongs to no
// system, and the outage of a pod is fault.RestartPod.
func (g generator) reachesSystem(s *engine.Step) bool {
	isAnswered := s.Point.Verb == engine.VerbCall && s.Class() != engine.ClassRefused
	isFunction := s.Point.Detail == protocol.MethodFunc || s.Point.Detail == protocol.MethodFuncNoError
	return isAnswered && !isFunction && !s.Point.CallsPod() && !g.moment(s).Instant
}
