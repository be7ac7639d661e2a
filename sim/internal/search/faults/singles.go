package faults

import (
	"math"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// singleFaults returns every fault that can be injected into the run without faults, in the order
// in which to try them. Faults on objects that a check names or the code under test writes come
// first, and the first occurrence of a decision point in a window comes before the second. Simulated
// cluster components are only delayed, because their failure would not be a bug in the code under test.
func (g generator) singleFaults(in windows) fault.Schedule {
	type choice struct {
		engine.Fault
		turn int
	}
	var all []choice
	distance, occurrence := g.distances(), in.occurrences(g.reference.steps)
	for i := range g.reference.steps {
		s := &g.reference.steps[i]
		var trials []fault.Trial
		switch {
		case !in.contain(s.At):
		case s.Point.Detail == engine.Bookmark || s.Point.Process == engine.InformerClock || s.Class() == engine.ClassRefused:
		case s.Point.Process == engine.User:
			trials = g.keepUserOrder(i, slices.Concat(g.moment(s).Try(), g.postponed(s), g.hurried(i)))
		case !g.underTest[s.Point.Process]:
			trials = fault.Late(s.Point)
		default:
			trials = g.moment(s).Try()
		}
		for _, t := range trials {
			if !g.inScenarioSchedule(t.Point) {
				all = append(all, choice{t.Fault, t.Turn + occurrence(s) + distance(s)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b choice) int { return a.turn - b.turn })
	schedule := make(fault.Schedule, len(all))
	for i := range all {
		schedule[i] = all[i].Fault
	}
	return schedule
}

// moment returns a step's decision point, with the context from which package fault derives the
// faults to try.
func (g generator) moment(s *engine.Step) fault.Moment {
	return fault.Moment{
		Point:   s.Point,
		Instant: s.Point.Verb == engine.VerbCall && s.At == s.Raised,
		Elects:  g.elects[s.Point.Process],
		Lags:    g.lags(s),
		Chance:  g.inChild,
	}
}

// inScenarioSchedule reports whether the scenario file already injects a fault at the decision
// point.
func (g generator) inScenarioSchedule(point string) bool {
	return slices.ContainsFunc(g.scenario.Schedule, func(f scenario.Fault) bool { return f.Point == point }) ||
		slices.Contains(g.reference.selected, point)
}

// postponed returns the delays that move a timeline event to just after each later write, since a
// user may act at any time.
func (g generator) postponed(user *engine.Step) []fault.Trial {
	// One millisecond after the write, no cache has seen it yet.
	return g.eachWrite(user, math.MaxInt64, func(at time.Duration) time.Duration { return at - user.At + time.Millisecond })
}

// eachWrite returns delays for the timeline event at step user: one for each later write that
// another process makes before the given time.
func (g generator) eachWrite(user *engine.Step, until time.Duration, delay func(at time.Duration) time.Duration) []fault.Trial {
	var all []fault.Trial
	last := time.Duration(0)
	for i := range g.reference.steps {
		s := &g.reference.steps[i]
		if s.At <= user.At || s.At >= until || len(s.Changes) == 0 || s.Point.Process == engine.User {
			continue
		}
		if d := delay(s.At); d > 0 && d != last {
			all = append(all, fault.Trial{Fault: engine.Fault{Point: user.Point.String(), Delay: d}, Turn: len(all)})
			last = d
		}
	}
	return all
}

// keepUserOrder drops the faults that would move the timeline event at step i past one that it must precede.
func (g generator) keepUserOrder(i int, all []fault.Trial) []fault.Trial {
	room := g.room(i)
	return slices.DeleteFunc(all, func(f fault.Trial) bool { return f.Lasts() >= room })
}

// nextUserStep returns the step index of the next timeline event on the same object as the timeline
// event at step i, or -1.
func (g generator) nextUserStep(i int) int {
	steps := g.reference.steps
	next := slices.IndexFunc(steps[i+1:], func(s engine.Step) bool {
		return s.Point.Process == engine.User && s.Point.Kind == steps[i].Point.Kind && s.Point.Object == steps[i].Point.Object
	})
	if next < 0 {
		return -1
	}
	return i + 1 + next
}

// hurried returns delays for the timeline event at step i. Each moves it so close to the next
// timeline event on its object that the next event comes just after one of the writes that step i
// causes. Users do not wait for a controller to finish.
func (g generator) hurried(i int) []fault.Trial {
	next := g.nextUserStep(i)
	if next < 0 {
		return nil
	}
	user, then := &g.reference.steps[i], g.reference.steps[next].At
	return g.eachWrite(user, then, func(at time.Duration) time.Duration { return then - at - time.Millisecond })
}
