package rootcause

import (
	"cmp"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/state"
)

// A decision is the step at which a process decided to make or skip a write, and the objects that
// were out of date in its cache then. In unknown, true means that the cache had a stale version of
// the object, and false that it lacked the object.
type decision struct {
	ordinal       string // the suffix, such as ", number 2", in the name of a repeated create
	step          int
	write         int // the step of the extra write, or of the omitted write in the reference run
	unknown       map[engine.Ref]bool
	unheard       string // the watch event that would have triggered the write, if it was never delivered
	failedForGood bool   // the cache was current, and a request failed and never succeeded later
}

// narrow removes the stale objects from m.unknown if other objects are missing from the cache
// altogether, because a missing object is the more likely cause.
func (m *decision) narrow(steps []engine.Step) {
	for ref, old := range m.unknown {
		m.unknown[ref] = old || existedAtStart(steps, ref) // an object from the informer's initial list is stale, not missing
	}
	old := maps.Clone(m.unknown)
	maps.DeleteFunc(old, func(_ engine.Ref, old bool) bool { return !old })
	if len(old) < len(m.unknown) {
		maps.DeleteFunc(m.unknown, func(_ engine.Ref, old bool) bool { return old })
	}
}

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

// omission returns the decision at which a process skipped the write that the reference run makes at the
// step write. In the reference run, some watch event preceded that write. The decision is the step of the
// failing run that delivers the same event.
func (a *Analyzer) omission(steps []engine.Step, process string, write int) decision {
	knew := eventCounts(a.reference.steps[:write], process)
	at := len(steps) - 1
	for i, s := range slices.Backward(a.reference.steps[:write]) {
		if s.Point.Process == process && IsDelivery(&s) {
			j := sameDelivery(steps, a.reference.steps[:i+1])
			if j < 0 {
				return decision{step: at, write: write, unheard: s.Point.Kind + " " + s.Point.Detail}
			}
			at = j
			break
		}
	}
	knows := eventCounts(steps[:at+1], process)
	unknown := map[engine.Ref]bool{}
	for ref, times := range knew {
		if knows[ref] < times && watches(a.reference.steps[:write], process, ref.Kind) { // a process that only lists on demand has no cache
			unknown[ref] = knows[ref] > 0
		}
	}
	return decision{step: at, write: write, unknown: unknown}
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

// sameName reports whether two decision points differ at most in their occurrence number.
func sameName(a, b engine.Point) bool {
	a.N = b.N
	return a == b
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

// IsDelivery reports whether a step delivered a watch event about an object.
func IsDelivery(s *engine.Step) bool {
	return s.Point.Verb == engine.VerbDeliver && s.Point.Detail != engine.Bookmark && s.Class() != engine.ClassWatchBroken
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
func kindsOf(unknown map[engine.Ref]bool) string {
	kinds := map[string]bool{}
	for ref, old := range unknown {
		if old {
			kinds["the newest state of a "+ref.Kind] = true
		} else {
			kinds["a "+ref.Kind] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(kinds)), kindSeparator)
}

// firstFailure names the request or call of a process that best explains a failing run. In order of
// preference, that is a write that the server commits late (no retry undoes such a write), the first
// failure that no retry repairs, or the first failure of any kind. A request that also fails in the
// reference run does not count. permanent is true only in the second case.
func (a *Analyzer) firstFailure(steps []engine.Step, process string) (first string, permanent bool) {
	for i := range steps {
		if s := &steps[i]; s.Point.Process == process && s.Point.Verb == engine.VerbCommit && s.At > s.Raised && len(s.Changes) > 0 {
			return strings.TrimPrefix(PointName(s.Point.Requested()), process+": "), false
		}
	}
	for i := range steps {
		s := &steps[i]
		if s.Point.Process != process || s.Point.Verb == engine.VerbDeliver || s.Point.Verb == engine.VerbCommit || !s.Failed() {
			continue
		}
		if at, there := a.reference.index[s.Point]; there && a.reference.steps[at].Failed() {
			continue
		}
		name := strings.TrimPrefix(PointName(s.Point), process+": ")
		if !eventuallySucceeds(steps[i:]) {
			return name, true
		}
		first = cmp.Or(first, name)
	}
	return first, false
}

// eventuallySucceeds reports whether the request of the first step achieves its purpose, then or in
// a retry.
func eventuallySucceeds(steps []engine.Step) bool {
	return slices.ContainsFunc(steps, func(s engine.Step) bool {
		return sameName(s.Point, steps[0].Point) && (!s.Failed() || s.Point.Verb == "create" && s.Status() == http.StatusConflict)
	})
}
