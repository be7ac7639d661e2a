// Package objectlog says which objects a run has at a step, what each write has changed, and who has made it. Scenarios and
// suites both describe their runs as an ObjectLog, so vmreplay show --object and the HTML page treat them alike.
//
// Nothing that the package prints or gives to the page has the data of a Secret.
package objectlog

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An ObjectLog holds the writes of a run, and places them among the steps of its timeline.
type ObjectLog struct {
	// Writes are in order.
	Writes []WrittenRevision
	// Steps are those that vmreplay show numbers.
	Steps []LoggedStep
	// Events are the named events of a scenario.
	Events []LoggedEvent
	// From and To are the first and the last time of the timeline.
	From, To time.Duration
	// LastStep, if not 0, is the number of the step at which a test ends.
	LastStep int
	// Gap, if set, says which objects the log lacks.
	Gap string
}

// A LoggedStep is a step with the name of its decision point.
type LoggedStep struct {
	Point engine.Point
	At    time.Duration
}

// A LoggedEvent has the number of its step, from 1, or 0 if it never happened.
type LoggedEvent struct {
	Name string
	Step int
}

// A WrittenRevision is one revision of an object, or its deletion.
type WrittenRevision struct {
	engine.Change
	// Cluster counts from 1. It is 0 if the run has only one.
	Cluster int
	At      time.Duration
	// Position is the number of steps before the write. IsListed reports that the next step makes it. The timeline of a test
	// has no step for a write of the set-up or of another test.
	Position int
	IsListed bool
	// Actor is empty for an object with which the run begins.
	Actor string
	// Callers is the call stack of the write in the program's own code, innermost first.
	Callers []string
}

// An object is what the revisions of one name share.
type object struct {
	engine.Ref
	cluster int
}

func (w *WrittenRevision) object() object { return object{w.Ref, w.Cluster} }

func (w *WrittenRevision) deletes() bool { return w.After == nil || w.Type == engine.Deleted }

// isEarlier reports whether the write precedes the timeline.
func (w *WrittenRevision) isEarlier() bool { return w.Position == 0 && !w.IsListed }

// WritesOf returns the writes of a step, with its time, process and callers.
func WritesOf(s *engine.Step) (all []WrittenRevision) {
	for _, c := range s.Changes {
		w := WrittenRevision{Change: c, At: s.At, Actor: s.Point.Process}
		if s.Exchange != nil {
			w.Callers = s.Exchange.Callers
		}
		all = append(all, w)
	}
	return all
}

// OfTrace returns the log of a run whose timeline has all steps of its trace.
func OfTrace(t *engine.Trace) *ObjectLog {
	l := &ObjectLog{To: t.End}
	for _, c := range t.Given {
		l.Writes = append(l.Writes, WrittenRevision{Change: c})
	}
	for i := range t.Steps {
		s := &t.Steps[i]
		l.Steps = append(l.Steps, LoggedStep{s.Point, s.At})
		for _, w := range WritesOf(s) {
			w.Position = i
			w.IsListed = true
			l.Writes = append(l.Writes, w)
		}
	}
	l.Writes = Normalized(l.Writes)
	return l
}

// Normalized reduces the writes before the timeline to one for each object that exists at its start. That includes an object
// that the API server has created for itself, which no trace has until a write replaces it.
func Normalized(writes []WrittenRevision) []WrittenRevision {
	var initial []WrittenRevision
	seen := map[object]bool{}
	for _, w := range writes {
		if !seen[w.object()] && w.Before != nil && !w.isEarlier() {
			initial = append(initial, WrittenRevision{Change: engine.Change{Type: engine.Added, Ref: w.Ref, After: w.Before}, Cluster: w.Cluster})
		}
		seen[w.object()] = true
	}
	writes = withoutSuperseded(writes, (*WrittenRevision).isEarlier)
	writes = slices.DeleteFunc(writes, func(w WrittenRevision) bool { return w.isEarlier() && w.deletes() })
	return append(initial, writes...)
}

// withoutSuperseded returns a copy in which, of the selected writes between two steps, each object has only its last.
func withoutSuperseded(writes []WrittenRevision, isSelected func(*WrittenRevision) bool) (kept []WrittenRevision) {
	type place struct {
		object
		position int
	}
	hasLater := map[place]bool{}
	for _, w := range slices.Backward(writes) {
		p := place{w.object(), w.Position}
		if !isSelected(&w) {
			kept = append(kept, w)
		} else if !hasLater[p] {
			hasLater[p] = true
			kept = append(kept, w)
		}
	}
	slices.Reverse(kept)
	return kept
}
