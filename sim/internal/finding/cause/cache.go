package cause

import (
	"maps"
	"math"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// existedAtStart reports whether an object that changes during the run existed before the first
// step.
func existedAtStart(steps []engine.Step, ref engine.Ref) bool {
	for i := range steps {
		for _, c := range steps[i].Changes {
			if c.Ref == ref {
				return c.Before != nil
			}
		}
	}
	return false
}

func watches(steps []engine.Step, process, kind string) bool {
	return slices.ContainsFunc(steps, func(s engine.Step) bool {
		return s.Point.Process == process && s.Point.Verb == "watch" && s.Point.Kind == kind
	})
}

// sameDelivery returns the index of the step that delivers the same watch event as the last step of
// other, or -1. The steps' occurrence numbers cannot be compared, because an event that is lost to
// a broken watch also gets a number.
func sameDelivery(steps, other []engine.Step) int {
	news := other[len(other)-1].Point
	all := func(steps []engine.Step) (at []int) {
		touched := touches(steps)
		for i := range steps {
			if IsDelivery(&steps[i]) && sameName(steps[i].Point, news) && !touched[steps[i].Version] {
				at = append(at, i)
			}
		}
		return at
	}
	before, ends := len(all(other))-1, deliversDeletion(other)
	for n, i := range all(steps) {
		if n >= before && deliversDeletion(steps[:i+1]) == ends {
			return i
		}
	}
	return -1
}

// touches returns the resourceVersions that the fault concurrentWrite added. That fault changes no content,
// so the watch events of these versions do not count when runs are compared.
func touches(steps []engine.Step) map[uint64]bool {
	all := map[uint64]bool{}
	for i := range steps {
		if s := &steps[i]; s.Point.Verb == engine.VerbTouch && s.Version != 0 {
			all[s.Version] = true
		}
	}
	return all
}

// deliversDeletion reports whether the last step delivers a deleted or terminating object. No other
// event is equivalent to such an event.
func deliversDeletion(steps []engine.Step) bool {
	news := &steps[len(steps)-1]
	for i := range steps {
		for _, c := range steps[i].Changes {
			if c.After != nil && c.After.Version() == news.Version && c.Ref.Kind == news.Point.Kind {
				return state.FieldsByIndex(c.After) == nil
			}
		}
	}
	return news.Point.Detail == engine.Deleted
}

// eventCounts returns how many watch events a process received for each object. A list request
// brings the process up to date on every object of that kind.
func eventCounts(steps []engine.Step, process string) map[engine.Ref]int {
	times, there := map[engine.Ref]int{}, map[engine.Ref]bool{}
	touched := touches(steps)
	for i := range steps {
		s := &steps[i]
		for _, c := range s.Changes {
			there[c.Ref] = c.After != nil
		}
		switch {
		case s.Point.Process != process:
		case s.Point.Verb == "list":
			for ref, is := range there {
				if is && ref.Kind == s.Point.Kind {
					times[ref] = math.MaxInt32
				}
			}
		case IsDelivery(s) && !touched[s.Version]:
			times[engine.ParseKey(s.Point.Kind, s.Point.Object)]++
		}
	}
	return times
}

// staleObjects returns the objects for which a process's caches lag behind the server after the given
// steps. The value is true if the cache has an older version of the object, and false if the cache lacks
// the object.
func staleObjects(steps []engine.Step, process string) map[engine.Ref]bool {
	watched, seen, now := map[string]bool{}, map[engine.Ref]uint64{}, map[engine.Ref]uint64{}
	for i := range steps {
		s := &steps[i]
		switch {
		case s.Point.Process != process:
		case s.Point.Verb == "watch":
			watched[s.Point.Kind] = true
		case s.Point.Verb == "list":
			for ref, version := range now {
				if ref.Kind == s.Point.Kind {
					seen[ref] = version
				}
			}
		case IsDelivery(s):
			seen[engine.ParseKey(s.Point.Kind, s.Point.Object)] = s.Version
		}
		for _, c := range s.Changes {
			if c.After != nil && !IsHeartbeat(c) && s.Point.Verb != engine.VerbTouch {
				now[c.Ref] = c.After.Version()
			}
		}
	}
	unknown := map[engine.Ref]bool{}
	for ref, version := range now {
		if watched[ref.Kind] && seen[ref] < version {
			unknown[ref] = seen[ref] > 0
		}
	}
	return unknown
}

// kindsOf describes the objects that are stale or missing in a cache by kind, without their names.
// Cause IDs are hashes of this text.
func kindsOf(unknown map[engine.Ref]bool) UnknownKinds {
	kinds := map[string]bool{}
	for ref, old := range unknown {
		if old {
			kinds["the newest state of a "+ref.Kind] = true
		} else {
			kinds["a "+ref.Kind] = true
		}
	}
	return slices.Sorted(maps.Keys(kinds))
}
