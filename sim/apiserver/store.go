package apiserver

import (
	"slices"
	"sort"
	"strings"
	"time"
)

// A store holds the objects of one resource and a log of recent writes.
type store struct {
	objects []*Object // sorted by key
	log     []record  // recent writes, in resourceVersion order
	// dropped is the resourceVersion of the newest write that the log no longer
	// holds: watches cannot start before it.
	dropped uint64
	watches []*watch // open watches, in the order in which they were opened

	bootstrapped bool // the bootstrap objects have been added
}

// A record is one write as watches see it.
type record struct {
	eventType string
	object    *Object // the new state; for a deletion, the last state with the deletion's version
	previous  *Object // the state before the write; nil for a create
	at        time.Duration
}

func (s *store) search(key string) (int, bool) {
	return slices.BinarySearchFunc(s.objects, key, compareKey)
}

func (s *store) get(key string) *Object {
	if i, ok := s.search(key); ok {
		return s.objects[i]
	}
	return nil
}

func (s *store) put(o *Object) {
	i, ok := s.search(o.key)
	if ok {
		s.objects[i] = o
		return
	}
	s.objects = slices.Insert(s.objects, i, o)
}

func (s *store) remove(key string) {
	if i, ok := s.search(key); ok {
		s.objects = slices.Delete(s.objects, i, i+1)
	}
}

// The watch cache of kube-apiserver grows so that it keeps the writes of watchCacheAge, but no more than watchCacheSize.
const (
	watchCacheAge  = 75 * time.Second
	watchCacheSize = 100 * 1024
)

// appendLog adds a write to the log and drops the oldest writes beyond the limit. A write that is younger than minAge stays,
// as long as it fits into a watch cache.
func (s *store) appendLog(r record, limit int, minAge time.Duration) {
	s.log = append(s.log, r)
	for len(s.log) > limit {
		isYoung := r.at-s.log[0].at < minAge
		if isYoung && len(s.log) <= watchCacheSize {
			break
		}
		s.compact(1)
	}
}

func (s *store) compact(n int) {
	if n > 0 {
		s.dropped = max(s.dropped, s.log[n-1].object.version)
		s.log = s.log[n:]
	}
}

// since returns the writes after a version. ok is false if some of them were compacted.
func (s *store) since(version uint64) (records []record, ok bool) {
	if version < s.dropped {
		return nil, false
	}
	i := sort.Search(len(s.log), func(i int) bool { return s.log[i].object.version > version })
	return s.log[i:], true
}

// at returns the objects as of a version, by undoing the later writes. ok is false if some of those
// were compacted.
func (s *store) at(version uint64) (objects []*Object, ok bool) {
	records, ok := s.since(version)
	if !ok || len(records) == 0 {
		return s.objects, ok
	}
	past := store{objects: slices.Clone(s.objects)}
	for _, r := range slices.Backward(records) {
		if r.previous == nil {
			past.remove(r.object.key)
		} else {
			past.put(r.previous)
		}
	}
	return past.objects, true
}

// within returns the part of a sorted list that is in a namespace, or the whole list for "".
func within(objects []*Object, namespace string) []*Object {
	if namespace == "" {
		return objects
	}
	from, _ := slices.BinarySearchFunc(objects, namespace+"/", compareKey)
	to, _ := slices.BinarySearchFunc(objects, namespace+"0", compareKey) // '0' follows '/'
	return objects[from:to]
}

func compareKey(o *Object, key string) int { return strings.Compare(o.key, key) }
