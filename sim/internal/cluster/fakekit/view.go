package fakekit

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A View is a process's cache of one kind. T holds the fields that the process reads; it is built
// once per delivered revision and never modified.
type View[T any] struct {
	keys    []string // the keys of the cached objects, sorted
	objects map[string]*T
	indexes map[string]*index[T]
	read    func(engine.Revision) *T
	handle  func(Event[T])
	synced  func() // called once, when the initial state has arrived
}

// An Event is one change of a cached object. Old is nil for an add, and New is nil for a delete.
type Event[T any] struct {
	Key      string // "namespace/name", or "name"
	Old, New *T
}

// Watch opens a View, an informer-like cache of a kind. read builds a T from each revision, and
// handle, if not nil, is called after every change. Watch fails if the kind is unknown or the
// options are invalid.
func Watch[T any](s *Fake, kind string, o apiserver.WatchOptions, read func(engine.Revision) *T, handle func(Event[T])) (*View[T], error) {
	v := &View[T]{objects: map[string]*T{}, read: read, handle: handle, synced: s.synced}
	o.SendInitialEvents, o.AllowBookmarks = true, true
	w, err := s.API.Watch(kind, o)
	if err != nil {
		return nil, err
	}
	s.unsynced++
	s.feeds = append(s.feeds, s.Gate.Feed(s.Process, kind, w, v.deliver))
	return v, nil
}

func (v *View[T]) deliver(ev engine.Event) {
	switch ev.Type {
	case engine.Added, engine.Modified:
		v.put(ev.Revision.Ref().Key(), v.read(ev.Revision))
	case engine.Deleted:
		v.put(ev.Revision.Ref().Key(), nil)
	case engine.Bookmark: // the first bookmark ends the initial state
		if v.synced != nil {
			v.synced()
			v.synced = nil
		}
	}
}

// put replaces a cached object, or removes it if the argument "now" is nil.
func (v *View[T]) put(key string, now *T) {
	old := v.objects[key]
	if old == nil && now == nil {
		return
	}
	at, found := slices.BinarySearch(v.keys, key)
	switch {
	case now == nil:
		delete(v.objects, key)
		v.keys = slices.Delete(v.keys, at, at+1)
	case !found:
		v.keys = slices.Insert(v.keys, at, key)
		v.objects[key] = now
	default:
		v.objects[key] = now
	}
	for _, ix := range v.indexes {
		ix.replace(key, old, now)
	}
	if v.handle != nil {
		v.handle(Event[T]{Key: key, Old: old, New: now})
	}
}

// Get returns the object with the key, or nil.
func (v *View[T]) Get(key string) *T { return v.objects[key] }

// List returns all objects, sorted by key.
func (v *View[T]) List() []*T {
	out := make([]*T, len(v.keys))
	for i, key := range v.keys {
		out[i] = v.objects[key]
	}
	return out
}

// Index adds an index for the method By. The function "of" returns an object's index value, or ""
// to omit the object.
func (v *View[T]) Index(name string, of func(*T) string) {
	if v.indexes == nil {
		v.indexes = map[string]*index[T]{}
	}
	ix := &index[T]{of: of, keys: map[string][]string{}}
	for _, key := range v.keys {
		ix.replace(key, nil, v.objects[key])
	}
	v.indexes[name] = ix
}

// By returns the objects that have the value in the named index, sorted by key.
func (v *View[T]) By(name, value string) []*T {
	keys := v.indexes[name].keys[value]
	out := make([]*T, len(keys))
	for i, key := range keys {
		out[i] = v.objects[key]
	}
	return out
}

// An index maps each value to the sorted keys of its objects.
type index[T any] struct {
	of   func(*T) string
	keys map[string][]string
}

func (ix *index[T]) replace(key string, old, now *T) {
	var was, is string
	if old != nil {
		was = ix.of(old)
	}
	if now != nil {
		is = ix.of(now)
	}
	if was == is {
		return
	}
	if was != "" {
		ix.keys[was] = slices.DeleteFunc(ix.keys[was], func(k string) bool { return k == key })
	}
	if is != "" {
		at, _ := slices.BinarySearchFunc(ix.keys[is], key, strings.Compare)
		ix.keys[is] = slices.Insert(ix.keys[is], at, key)
	}
}
