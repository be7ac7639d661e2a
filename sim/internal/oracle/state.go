package oracle

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// A State is the cluster at one moment of a run, with the author of each field. It is immutable.
type State struct{ objects map[engine.Ref]*object }

// StateAt returns the state of a run at the given time. processes names those under test.
func StateAt(t *engine.Trace, processes []string, at time.Duration) State {
	return StatesAt(t, processes, []time.Duration{at})[0]
}

// StatesAt is like StateAt for several times. It reads the trace once, and Compare skips the objects
// that two of its states share.
func StatesAt(t *engine.Trace, processes []string, times []time.Duration) []State {
	l := newLedger(t, processes)
	states := make([]State, len(times))
	for i, at := range times {
		states[i] = l.before(l.stepAfter(at))
	}
	return states
}

// Created returns the objects that the processes under test created, sorted by kind and name.
func (s State) Created() (refs []engine.Ref) {
	for _, o := range s.sorted() {
		if o.creator() == byOperator {
			refs = append(refs, o.ref)
		}
	}
	return refs
}

// Content returns an object of the state, or nil. It is shared and must not be modified.
func (s State) Content(ref engine.Ref) map[string]any {
	if o := s.objects[ref]; o != nil {
		return o.content()
	}
	return nil
}

func (s State) sorted() []*object {
	return slices.SortedFunc(maps.Values(s.objects), func(a, b *object) int { return compareRefs(a.ref, b.ref) })
}

// children returns the lasting objects that the operator created for the user's objects.
func (s State) children() []*object {
	return slices.DeleteFunc(s.sorted(), func(o *object) bool {
		return o.creator() != byOperator || o.startup || o.terminating() || isFinished(o)
	})
}

// specs returns the user's custom resources.
func (s State) specs() []*object {
	return slices.DeleteFunc(s.sorted(), func(o *object) bool { return !o.isSpec() })
}

func compareRefs(a, b engine.Ref) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}
