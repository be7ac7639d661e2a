package state

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A Snapshot is the cluster at one moment of a run, with the author of each field. It is immutable.
type Snapshot struct{ Objects map[engine.Ref]*Object }

// StateAt returns the state of a run at the given time. processes names those under test.
func StateAt(t *engine.Trace, processes []string, at time.Duration) Snapshot {
	return StatesAt(t, processes, []time.Duration{at})[0]
}

// StatesAt is like StateAt for several times. It reads the trace once, and a Comparison skips the objects
// that two of its states share.
func StatesAt(t *engine.Trace, processes []string, times []time.Duration) []Snapshot {
	l := NewLedger(t, processes)
	states := make([]Snapshot, len(times))
	for i, at := range times {
		states[i] = l.Before(l.stepAfter(at))
	}
	return states
}

// Created returns the objects that the processes under test created, sorted by kind and name.
func (s Snapshot) Created() (refs []engine.Ref) {
	for _, o := range s.Sorted() {
		if o.Creator() == ByOperator {
			refs = append(refs, o.Ref)
		}
	}
	return refs
}

// Content returns an object of the state, or nil. It is shared and must not be modified.
func (s Snapshot) Content(ref engine.Ref) map[string]any {
	if o := s.Objects[ref]; o != nil {
		return o.Content()
	}
	return nil
}

// Holding returns the object that has the kind and the key of a manifest, or nil. Unlike a lookup by engine.Ref, it finds a
// kind to which the trace has added its group.
func (s Snapshot) Holding(manifest map[string]any) *Object {
	for _, o := range s.Sorted() {
		if o.Ref.Key() == jsonobj.KeyOf(manifest) && o.Content()["kind"] == manifest["kind"] {
			return o
		}
	}
	return nil
}

// Sorted returns the objects by kind, namespace and name.
func (s Snapshot) Sorted() []*Object {
	return slices.SortedFunc(maps.Values(s.Objects), func(a, b *Object) int { return CompareRefs(a.Ref, b.Ref) })
}

// Children returns the lasting objects that the operator created for the user's objects.
func (s Snapshot) Children() []*Object {
	return slices.DeleteFunc(s.Sorted(), func(o *Object) bool {
		return o.Creator() != ByOperator || o.Startup || o.Terminating() || IsFinished(o)
	})
}

// Specs returns the user's custom resources.
func (s Snapshot) Specs() []*Object {
	return slices.DeleteFunc(s.Sorted(), func(o *Object) bool { return !o.IsSpec() })
}

// CompareRefs orders objects by kind, namespace and name.
func CompareRefs(a, b engine.Ref) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}
