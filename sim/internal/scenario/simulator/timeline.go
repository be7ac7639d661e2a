package simulator

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A timeline runs a scenario's events and applies its informer delays.
type timeline struct {
	world    *SimulatedCluster
	waiting  []int  // indexes of the events whose condition has not been true yet
	tried    []bool // whether each event has been attempted
	failures []problem
	rejected []string        // a remark for each event that was rejected and may be
	done     []run.DoneEvent // the events that were carried out, in order
	last     time.Duration   // the time of the last event
	planned  []time.Duration // the times for which events have been scheduled
	delays   []informerDelay
	whens    map[int]*expr.ProgramTracker // the conditions of the waiting events
	// queued holds, for each object, a rejected event that will be retried and the events waiting
	// behind it.
	queued map[engine.Ref][]int
}

// A problem is a part of the scenario that did not happen as written, and its position in the file.
type problem struct {
	pos  scenario.Pos
	text string
}

func joinProblems(problems []problem) string {
	lines := make([]string, len(problems))
	for i, p := range problems {
		lines[i] = p.text
	}
	return strings.Join(lines, "\n")
}

func newTimeline(w *SimulatedCluster) *timeline {
	s := &timeline{world: w, tried: make([]bool, len(w.Scenario.Timeline)), queued: map[engine.Ref][]int{}, whens: map[int]*expr.ProgramTracker{}}
	for _, c := range w.Scenario.Informers {
		s.delays = append(s.delays, informerDelay{InformerClock: c})
	}
	return s
}

// start schedules the events and informer delays that have a fixed time, and evaluates the
// conditions of the others.
func (s *timeline) start() {
	for i := range s.delays {
		s.delays[i].start(s.world.Engine)
	}
	for i, ev := range s.world.Scenario.Timeline {
		switch {
		case ev.At != nil:
			s.schedule(i, *ev.At)
		case ev.When != nil:
			s.waiting = append(s.waiting, i)
			s.whens[i] = s.world.compiled.whens[i].Track(s.world)
		}
	}
	s.checkConditions(nil)
}

// userRetry is how long the simulated user waits before retrying a rejected timeline event during a
// search, as kubectl drain does. Faults can delay work that the scenario expects to be finished by
// then. Later events on the same object wait for the retry.
const userRetry = 5 * time.Second

// schedule runs event i at the given time.
func (s *timeline) schedule(i int, at time.Duration) {
	ev := &s.world.Scenario.Timeline[i]
	s.planned = append(s.planned, at)
	point := ev.Point()
	object := engine.ParseKey(point.Kind, point.Object)
	s.world.Engine.After(point, at-s.world.Engine.Elapsed(), func() engine.Outcome {
		line := s.queued[object]
		if len(line) > 0 && line[0] != i {
			s.queued[object] = append(line, i)
			return engine.Outcome{Text: "waits for " + describeEvent(&s.world.Scenario.Timeline[line[0]])}
		}
		again := s.tried[i]
		out, err := s.world.perform(ev, again)
		_, isWrongState := errors.AsType[*event.WrongStateError](err)
		mayPassLater := isWrongState || errors.Is(err, errRefused)
		isRejected := isWrongState || apierrors.IsInvalid(err) || apierrors.IsForbidden(err) || apierrors.IsBadRequest(err)
		isExpected := isRejected && ev.MayBeRejected
		if mayPassLater && !isExpected && s.world.bound > 0 && !again {
			if len(line) == 0 {
				s.queued[object] = []int{i}
			}
			s.schedule(i, s.world.Engine.Elapsed()+userRetry)
			return engine.Outcome{Text: err.Error()}
		}
		delete(s.queued, object)
		for _, next := range line[min(1, len(line)):] {
			s.schedule(next, s.world.Engine.Elapsed())
		}
		s.tried[i], s.last = true, s.world.Engine.Elapsed()
		if err != nil {
			out.Text = err.Error()
		}
		if err == nil || !again {
			s.done = append(s.done, run.DoneEvent{Index: i, Step: len(s.world.Engine.Trace().Steps), Failed: err != nil})
		}
		switch {
		case again:
			// A fault repeated the event. The repetition may fail, for example if the object is
			// already deleted, and does not trigger dependent events again.
		case isExpected:
			s.rejected = append(s.rejected, fmt.Sprintf("%s is rejected, which the scenario allows: %v", describeEvent(ev), err))
		case err != nil:
			s.failures = append(s.failures, problem{ev.Pos, fmt.Sprintf("%s at %v: %v", describeEvent(ev), s.world.Engine.Elapsed(), err)})
		default:
			s.trigger(i)
		}
		return out
	})
}

// trigger notifies the checks, events and informer delays that wait for event i by its name.
func (s *timeline) trigger(i int) {
	name := s.world.Scenario.Timeline[i].Name
	if name == "" {
		return
	}
	now := s.world.Engine.Elapsed()
	s.world.monitor.Happened(name, now)
	for j, ev := range s.world.Scenario.Timeline {
		if ev.Once == name {
			s.schedule(j, now+ev.After)
		}
	}
	for j := range s.delays {
		s.delays[j].happened(s.world.Engine, name)
	}
}

// observe schedules the events whose condition became true in the step.
func (s *timeline) observe(step *engine.Step) {
	if len(step.Changes) > 0 && len(s.waiting) > 0 {
		s.checkConditions(step.Changes)
	}
}

func (s *timeline) checkConditions(changes []engine.Change) {
	s.waiting = slices.DeleteFunc(s.waiting, func(i int) bool {
		p := s.world.compiled.whens[i]
		if changes != nil && !slices.ContainsFunc(changes, func(c engine.Change) bool { return p.Reads(c.Ref.Kind, c.Ref.Key()) }) {
			return false
		}
		s.whens[i].Observe(changes)
		if ok, err := s.whens[i].Eval(); err != nil || !ok {
			return false
		}
		s.schedule(i, s.world.Engine.Elapsed()+s.world.Scenario.Timeline[i].After)
		return true
	})
}

// problems returns the events and informer delays that did not happen as written. They fail the
// run, because it did not test what the scenario describes.
func (s *timeline) problems() (timeline []problem, informers []string) {
	if len(s.rejected) > 0 { // the rest of the scenario is about an object that does not exist in that form
		return nil, nil
	}
	timeline = slices.Concat(s.failures, s.world.unnoticedOutages())
	for _, text := range slices.Concat(s.world.unusedPodRules(), s.world.laterKindProblems()) {
		timeline = append(timeline, problem{s.world.Scenario.Pos, text})
	}
	for i := range s.world.Scenario.Timeline {
		if ev := &s.world.Scenario.Timeline[i]; !s.tried[i] {
			timeline = append(timeline, problem{ev.Pos, s.neverHappened(i)})
		}
	}
	for _, c := range s.delays {
		if !c.matched() {
			informers = append(informers, fmt.Sprintf("line %d: the informer delay had no effect: no watch event of %s for %s matched it", c.Pos.Line, c.Process, c.Kind))
		}
	}
	return timeline, informers
}

func describeEvent(ev *scenario.Event) string {
	return fmt.Sprintf("line %d: event %s", ev.Pos.Line, cmp.Or(ev.Name, ev.Point().Verb))
}
