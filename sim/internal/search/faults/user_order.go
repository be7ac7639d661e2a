package faults

import (
	"math"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A userOrder is the order of the timeline events in the reference run, which the checks of a scenario may assume.
//
// An event is fixed if it has a time, or follows a fixed event through "once". No later event may overtake a fixed one. An
// event with "when" is free, because every fault that delays its condition moves the event too.
//
// The order also holds for what the fakes see. A scheduler that learns of a cordon only after the next event treats the pod of
// that event as if the user had cordoned the node later. The code under test has to cope with any such lag.
type userOrder struct {
	timeline []scenario.Event
	// places holds the events that have happened, in their order.
	places []userPlace
	// latencies holds how long a watch event usually takes to each fake.
	latencies map[string]time.Duration
}

// A userPlace is an event of the reference run.
type userPlace struct {
	run.DoneEvent
	point   engine.Point
	at      time.Duration
	isFixed bool
}

// userOrderOf returns the order of the events of a run. If the setting reorders events, all of them are free.
func userOrderOf(s *Setting, r *run.Result, underTest map[string]bool) userOrder {
	o := userOrder{timeline: s.Scenario.Timeline, latencies: map[string]time.Duration{}}
	if s.Reorders {
		return o
	}
	for _, event := range r.Events {
		if o.rank(event.Index) < 0 { // otherwise a fault has repeated the event
			step, chain := &r.Trace.Steps[event.Step], o.chain(event.Index)
			o.places = append(o.places, userPlace{event, step.Point, step.At, o.timeline[chain[len(chain)-1]].At != nil})
		}
	}
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		if process := step.Point.Process; step.Point.Verb == engine.VerbDeliver && !underTest[process] {
			o.latencies[process] = max(o.latencies[process], step.At-step.Raised)
		}
	}
	return o
}

// rank returns the index in places of the event with the given index in the timeline, or -1.
func (o userOrder) rank(event int) int {
	return slices.IndexFunc(o.places, func(p userPlace) bool { return p.Index == event })
}

// chain returns an event, followed by the events that it waits for through "once", directly or not.
func (o userOrder) chain(event int) []int {
	name := o.timeline[event].Once
	if name == "" {
		return []int{event}
	}
	awaited := slices.IndexFunc(o.timeline, func(e scenario.Event) bool { return e.Name == name })
	return append([]int{event}, o.chain(awaited)...)
}

// unlimited is the room of an event that may be delayed for any time.
const unlimited time.Duration = math.MaxInt64

// blockers returns the fixed events that follow the one at a step, and that keep their time if that event is late. It returns
// none for a free event.
func (o userOrder) blockers(step int) (all []userPlace) {
	rank := slices.IndexFunc(o.places, func(p userPlace) bool { return p.Step == step })
	if rank < 0 || !o.places[rank].isFixed {
		return nil
	}
	for _, later := range o.places[rank+1:] {
		if later.isFixed && !slices.Contains(o.chain(later.Index), o.places[rank].Index) {
			all = append(all, later)
		}
	}
	return all
}

// isBroken reports whether a run leaves the order by the given time. The generator avoids most such runs, but it cannot foresee
// when a condition becomes true, or how long an event is refused.
func (o userOrder) isBroken(r *run.Result, until time.Duration) bool {
	isDone, highest := map[int]bool{}, -1
	for _, event := range r.Events {
		rank, now := o.rank(event.Index), r.Trace.Steps[event.Step].At
		if rank < 0 || now > until {
			continue
		}
		isOverdue := func(p userPlace) bool { return p.isFixed && p.at <= now && !isDone[p.Index] }
		repeatsLate := isDone[event.Index] && o.places[rank].isFixed && rank < highest
		if repeatsLate || slices.ContainsFunc(o.places[:rank], isOverdue) || o.outrunsFake(r, event) {
			return true
		}
		isDone[event.Index] = true
		highest = max(highest, rank)
	}
	return false
}

// outrunsFake reports whether some fake sees the change of an earlier, fixed event later than it would see this event.
func (o userOrder) outrunsFake(r *run.Result, event run.DoneEvent) bool {
	steps, now := r.Trace.Steps, r.Trace.Steps[event.Step].At
	return slices.ContainsFunc(steps[event.Step:], func(s engine.Step) bool {
		latency, isFake := o.latencies[s.Point.Process]
		isLate := isFake && s.Point.Verb == engine.VerbDeliver && s.Raised <= now && s.At > now+latency
		return isLate && slices.ContainsFunc(r.Events, func(earlier run.DoneEvent) bool {
			rank := o.rank(earlier.Index)
			return earlier.Step < event.Step && rank >= 0 && o.places[rank].isFixed && delivers(&s, &steps[earlier.Step])
		})
	})
}

// delivers reports whether a watch event shows a change that a step has made.
func delivers(event, step *engine.Step) bool {
	object := engine.ParseKey(event.Point.Kind, event.Point.Object)
	return event.Raised == step.At && slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return c.Ref == object })
}

// room returns the time from the timeline event at step i to the next one that it must precede. Even a free event precedes the
// next one on its object: deleting an object before creating it would be a different scenario.
func (g generator) room(i int) time.Duration {
	steps, room := g.reference.steps, unlimited
	if next := g.nextUserStep(i); next >= 0 {
		room = steps[next].At - steps[i].At
	}
	if blockers := g.reference.order.blockers(i); len(blockers) > 0 {
		room = min(room, blockers[0].at-steps[i].At)
	}
	return room
}

// hurriedTogether returns the delays of hurried that other events are in the way of. Each schedule delays those events too, so
// that they keep their order.
func (g generator) hurriedTogether(in windows) (all []fault.Schedule) {
	for _, moved := range g.reference.order.places {
		if !in.contain(moved.at) || g.inScenarioSchedule(moved.point.String()) {
			continue
		}
		for _, t := range g.hurried(moved.Step) {
			schedule, arrival := fault.Schedule{t.Fault}, moved.at+t.Delay
			for _, b := range g.reference.order.blockers(moved.Step) {
				hasOwnTime := g.scenario.Timeline[b.Index].At != nil // any other event moves with the one that it waits for
				if b.at <= arrival && hasOwnTime && !g.inScenarioSchedule(b.point.String()) {
					arrival += time.Microsecond
					schedule = append(schedule, engine.Fault{Point: b.point.String(), Delay: arrival - b.at})
				}
			}
			if len(schedule) > 1 {
				all = append(all, schedule)
			}
		}
	}
	return all
}
