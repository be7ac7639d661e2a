package world

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
)

// A script plays a story's timeline and moves its informers' clocks.
type script struct {
	world    *World
	waiting  []int  // events whose condition was not true yet
	tried    []bool // by event: its time came
	failures []problem
	last     time.Duration // when the last event happened
	clocks   []clock
	// lines are the events of an object whose first the user is going to try again.
	lines map[engine.Ref][]int
}

// A problem is a part of the scenario that did not happen as written, and its position in the file.
type problem struct {
	pos  story.Pos
	text string
}

func joinProblems(problems []problem) string {
	lines := make([]string, len(problems))
	for i, p := range problems {
		lines[i] = p.text
	}
	return strings.Join(lines, "\n")
}

func newScript(w *World) *script {
	s := &script{world: w, tried: make([]bool, len(w.Story.Timeline)), lines: map[engine.Ref][]int{}}
	for _, c := range w.Story.Informers {
		s.clocks = append(s.clocks, clock{InformerClock: c})
	}
	return s
}

// start puts on the agenda what the start of the run decides.
func (s *script) start() {
	for i := range s.clocks {
		s.clocks[i].start(s.world.Engine)
	}
	for i, ev := range s.world.Story.Timeline {
		switch {
		case ev.At != nil:
			s.plan(i, *ev.At)
		case ev.When != nil:
			s.waiting = append(s.waiting, i)
		}
	}
	s.test(nil)
}

// userRetry is when a user tries again, as kubectl drain does, what a product refuses in a search:
// there faults delay what the story has over by then. What else he does with the object waits.
const userRetry = 5 * time.Second

// plan lets an event happen at an instant.
func (s *script) plan(i int, at time.Duration) {
	ev := &s.world.Story.Timeline[i]
	point := ev.Point()
	object := engine.ParseKey(point.Kind, point.Object)
	s.world.Engine.After(point, at-s.world.Engine.Elapsed(), func() engine.Outcome {
		line := s.lines[object]
		if len(line) > 0 && line[0] != i {
			s.lines[object] = append(line, i)
			return engine.Outcome{Text: "waits for " + describe(&s.world.Story.Timeline[line[0]])}
		}
		out, err := s.world.act(ev)
		again := s.tried[i]
		if errors.Is(err, errRefused) && s.world.bound > 0 && !again {
			if len(line) == 0 {
				s.lines[object] = []int{i}
			}
			s.plan(i, s.world.Engine.Elapsed()+userRetry)
			return engine.Outcome{Text: err.Error()}
		}
		delete(s.lines, object)
		for _, next := range line[min(1, len(line)):] {
			s.plan(next, s.world.Engine.Elapsed())
		}
		s.tried[i], s.last = true, s.world.Engine.Elapsed()
		if err != nil {
			out.Text = err.Error()
		}
		switch {
		case again:
			// A schedule repeats the event. That it fails is no wonder: what is deleted
			// already is not there. Nobody who waits for it hears of it a second time.
		case err != nil:
			s.failures = append(s.failures, problem{ev.Pos, fmt.Sprintf("%s at %v: %v", describe(ev), s.world.Engine.Elapsed(), err)})
		default:
			s.happen(i)
		}
		return out
	})
}

// happen tells everybody who waits for an event by its name.
func (s *script) happen(i int) {
	name := s.world.Story.Timeline[i].Name
	if name == "" {
		return
	}
	now := s.world.Engine.Elapsed()
	s.world.monitor.Happened(name, now)
	for j, ev := range s.world.Story.Timeline {
		if ev.Once == name {
			s.plan(j, now+ev.After)
		}
	}
	for j := range s.clocks {
		s.clocks[j].happened(s.world.Engine, name)
	}
}

// observe plans the events whose condition a step made true.
func (s *script) observe(step *engine.Step) {
	if len(step.Changes) > 0 && len(s.waiting) > 0 {
		s.test(step.Changes)
	}
}

func (s *script) test(changes []engine.Change) {
	s.waiting = slices.DeleteFunc(s.waiting, func(i int) bool {
		p := s.world.Story.whens[i]
		if changes != nil && !slices.ContainsFunc(changes, func(c engine.Change) bool { return p.Reads(c.Ref.Kind, c.Ref.Key()) }) {
			return false
		}
		if ok, err := p.Eval(s.world); err != nil || !ok {
			return false
		}
		s.plan(i, s.world.Engine.Elapsed()+s.world.Story.Timeline[i].After)
		return true
	})
}

// verdict names what the script could not do: a story in which something never
// happened proves nothing.
func (s *script) verdict() (timeline []problem, informers []string) {
	timeline = slices.Clone(s.failures)
	for _, text := range slices.Concat(s.world.strangers(), s.world.neverCame()) {
		timeline = append(timeline, problem{s.world.Story.Pos, text})
	}
	for i := range s.world.Story.Timeline {
		if ev := &s.world.Story.Timeline[i]; !s.tried[i] {
			timeline = append(timeline, problem{ev.Pos, describe(ev) + " never happened"})
		}
	}
	for _, c := range s.clocks {
		if !c.matched() {
			informers = append(informers, fmt.Sprintf("line %d: nothing of %s's informer of %s was ever slowed or held", c.Pos.Line, c.Process, c.Kind))
		}
	}
	return timeline, informers
}

func describe(ev *story.Event) string {
	return fmt.Sprintf("line %d: event %s", ev.Pos.Line, cmp.Or(ev.Name, ev.Point().Verb))
}
