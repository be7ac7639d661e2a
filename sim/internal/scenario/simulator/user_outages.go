package simulator

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/stubs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// StopSystem takes an external system down. A step marks the end of the outage, so that the deadlines which follow the
// last timeline event count from there.
func (u user) StopSystem(system string, lasts time.Duration) {
	u.Engine.StopSystem(system, lasts)
	u.After(engine.Point{Verb: "bring-up", Object: system}, lasts, func() error { return nil })
}

// checkOutages reports each outage of a system that neither the scenario nor a pack has.
func (m *simulator) checkOutages(s *scenario.Scenario) error {
	names := slices.Collect(maps.Keys(m.systems))
	for i := range s.Given.Systems {
		names = append(names, stubs.Name(&s.Given.Systems[i]))
	}
	for _, app := range s.Given.Applications {
		names = append(names, app.Name)
	}
	var problems scenario.Errors
	for _, e := range s.Timeline {
		if outage, is := e.Do.(*event.SystemOutage); is && !slices.Contains(names, outage.System) {
			message := fmt.Sprintf("systemOutage: unknown system %q: expected %s", outage.System, eitherSystem(names, "one under given.systems or given.applications"))
			problems = append(problems, &scenario.Error{Pos: e.Pos, Message: message})
		}
	}
	return problems.OrNil()
}

// eitherSystem lists names as alternatives, or returns the text ifNone.
func eitherSystem(names []string, ifNone string) string {
	if len(names) == 0 {
		return ifNone
	}
	return syntax.Either(slices.Compact(slices.Sorted(slices.Values(names))))
}

// calledSystems is the set of the external systems that the processes have called, with or without success. It is nil
// in a run whose timeline has no outage.
type calledSystems map[string]bool

func newCalledSystems(timeline []scenario.Event) calledSystems {
	for _, e := range timeline {
		if _, is := e.Do.(*event.SystemOutage); is {
			return calledSystems{}
		}
	}
	return nil
}

// noteCalls adds the systems that the arrivals are for to w.called.
func (w *SimulatedCluster) noteCalls(arrivals []protocol.Arrival) {
	if w.called == nil {
		return
	}
	for i := range arrivals {
		switch a := &arrivals[i]; {
		case a.Kind == protocol.Call:
			w.called[a.System] = true
		case a.Kind == protocol.Request && a.System != "":
			for _, name := range w.stubs.SystemsAt(&engine.Request{Host: a.System, Method: a.Method, Header: a.Header}) {
				w.called[name] = true
			}
		}
	}
}

// unnoticedOutages returns the outages of systems that no process has called. Such an outage has tested nothing.
func (w *SimulatedCluster) unnoticedOutages() (problems []problem) {
	for _, e := range w.Scenario.Timeline {
		if outage, is := e.Do.(*event.SystemOutage); is && !w.called[outage.System] {
			called := eitherSystem(slices.Collect(maps.Keys(w.called)), "there is none in this run")
			text := fmt.Sprintf("line %d: the outage had no effect: expected a system that a controller calls (%s), found %s", e.Pos.Line, called, outage.System)
			problems = append(problems, problem{e.Pos, text})
		}
	}
	return problems
}
