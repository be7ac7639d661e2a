package objectstore

import (
	"slices"
	"sort"
	"strings"
	"time"
)

// A Collection holds the objects of one resource and a log of recent writes.
type Collection struct {
	Objects []*Object     // sorted by key
	log     []LoggedWrite // recent writes, in resourceVersion order
	// Dropped is the resourceVersion of the newest write that the log no longer
	// holds: watches cannot start before it.
	Dropped uint64
}

// A LoggedWrite is one write as watches see it.
type LoggedWrite struct {
	EventType string
	Object    *Object // the new state; for a deletion, the last state with the deletion's version
	Previous  *Object // the state before the write; nil for a create
	At        time.Duration
}

func (s *Collection) search(key string) (int, bool) {
	return slices.BinarySearchFunc(s.Objects, key, CompareKey)
}

// Get returns the object with a key, or nil.
func (s *Collection) Get(key string) *Object {
	if i, ok := s.search(key); ok {
		return s.Objects[i]
	}
	return nil
}

// Put adds an object, or replaces the one with the same key.
func (s *Collection) Put(o *Object) {
	i, ok := s.search(o.key)
	if ok {
		s.Objects[i] = o
		return
	}
	s.Objects = slices.Insert(s.Objects, i, o)
}

// Remove removes the object with a key, if there is one.
func (s *Collection) Remove(key string) {
	if i, ok := s.search(key); ok {
		s.Objects = slices.Delete(s.Objects, i, i+1)
	}
}

// The watch cache of kube-apiserver grows so that it keeps the writes of WatchCacheAge, but no more than watchCacheSize.
const (
	WatchCacheAge  = 75 * time.Second
	watchCacheSize = 100 * 1024
)

// AppendLog adds a write to the log and drops the oldest writes beyond the limit. A write that is younger than minAge stays,
// as long as it fits into a watch cache.
func (s *Collection) AppendLog(r LoggedWrite, limit int, minAge time.Duration) {
	s.log = append(s.log, r)
	for len(s.log) > limit {
		isYoung := r.At-s.log[0].At < minAge
		if isYoung && len(s.log) <= watchCacheSize {
			break
		}
		s.compact(1)
	}
}

// CompactAll empties the log.
func (s *Collection) CompactAll() { s.compact(len(s.log)) }

func (s *Collection) compact(n int) {
	if n > 0 {
		s.Dropped = max(s.Dropped, s.log[n-1].Object.version)
		s.log = s.log[n:]
	}
}

// Since returns the writes after a version. ok is false if some of them were compacted.
func (s *Collection) Since(version uint64) (records []LoggedWrite, ok bool) {
	if version < s.Dropped {
		return nil, false
	}
	i := sort.Search(len(s.log), func(i int) bool { return s.log[i].Object.version > version })
	return s.log[i:], true
}

// At returns the objects as of a version, by undoing the later writes. ok is false if some of those
// were compacted.
func (s *Collection) At(version uint64) (objects []*Object, ok bool) {
	records, ok := s.Since(version)
	if !ok || len(records) == 0 {
		return s.Objects, ok
	}
	past := Collection{Objects: slices.Clone(s.Objects)}
	for _, r := range slices.Backward(records) {
		if r.Previous == nil {
			past.Remove(r.Object.key)
		} else {
			past.Put(r.Previous)
		}
	}
	return past.Objects, true
}

// Within returns the part of a sorted list that is in a namespace, or the whole list for "".
func Within(objects []*Object, namespace string) []*Object {
	if namespace == "" {
		return objects
	}
	from, _ := slices.BinarySearchFunc(objects, namespace+"/", CompareKey)
	to, _ := slices.BinarySearchFunc(objects, namespace+"0", CompareKey) // '0' follows '/'
	return objects[from:to]
}

// CompareKey is the order of a Collection, for a binary search.
func CompareKey(o *Object, key string) int { return strings.Compare(o.key, key) }
