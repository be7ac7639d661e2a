package search

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// A moment is a step at which a process decided, and what it did not know then: objects,
// and whether it had an older state of them.
type moment struct {
	step     int
	write    int // that it makes then, or, in the written order, that it leaves out
	unknown  map[engine.Ref]bool
	unheard  string // the event that it would have decided upon, if that never came
	thwarted bool   // it knew all, and a request failed for good
}

// narrow leaves out old states where whole objects are unknown: those matter more.
func (m *moment) narrow(steps []engine.Step) {
	for ref, old := range m.unknown {
		m.unknown[ref] = old || isGiven(steps, ref) // the first list had it
	}
	old := maps.Clone(m.unknown)
	maps.DeleteFunc(old, func(_ engine.Ref, old bool) bool { return !old })
	if len(old) < len(m.unknown) {
		maps.DeleteFunc(m.unknown, func(_ engine.Ref, old bool) bool { return old })
	}
}

// isGiven says that an object which changes in a run was there from the start.
func isGiven(steps []engine.Step, ref engine.Ref) bool {
	for i := range steps {
		for _, c := range steps[i].Changes {
			if c.Ref == ref {
				return c.Before != nil
			}
		}
	}
	return false
}

// omission is the moment at which a process should have made a write, and did not: it
// heard what it had heard last when it made the write in the written order.
func (p *Player) omission(steps []engine.Step, process string, write int) moment {
	knew := heard(p.written.steps[:write], process)
	at := len(steps) - 1
	for i, s := range slices.Backward(p.written.steps[:write]) {
		if s.Point.Process == process && isNews(&s) {
			j := sameNews(steps, p.written.steps[:i+1])
			if j < 0 {
				return moment{step: at, write: write, unheard: s.Point.Kind + " " + s.Point.Detail}
			}
			at = j
			break
		}
	}
	knows := heard(steps[:at+1], process)
	unknown := map[engine.Ref]bool{}
	for ref, times := range knew {
		if knows[ref] < times && watches(p.written.steps[:write], process, ref.Kind) { // who lists when he needs to has no cache
			unknown[ref] = knows[ref] > 0
		}
	}
	return moment{step: at, write: write, unknown: unknown}
}

func watches(steps []engine.Step, process, kind string) bool {
	return slices.ContainsFunc(steps, func(s engine.Step) bool {
		return s.Point.Process == process && s.Point.Verb == "watch" && s.Point.Kind == kind
	})
}

// sameNews is the step at which a run has the news with which another one ends, or -1. The numbers
// of points do not tell: an event that meets a broken watch takes one too.
func sameNews(steps, other []engine.Step) int {
	news := other[len(other)-1].Point
	all := func(steps []engine.Step) (at []int) {
		for i := range steps {
			if isNews(&steps[i]) && alike(steps[i].Point, news) {
				at = append(at, i)
			}
		}
		return at
	}
	before, ends := len(all(other))-1, tellsOfEnd(other)
	for n, i := range all(steps) {
		if n >= before && tellsOfEnd(steps[:i+1]) == ends {
			return i
		}
	}
	return -1
}

// tellsOfEnd says that the news of the last step is of an object that is gone, or about to be: no other
// change stands for that.
func tellsOfEnd(steps []engine.Step) bool {
	news := &steps[len(steps)-1]
	for i := range steps {
		for _, c := range steps[i].Changes {
			if c.After != nil && c.After.Version() == news.Version && c.Ref.Kind == news.Point.Kind {
				return fieldsOf(c.After) == nil
			}
		}
	}
	return news.Point.Detail == engine.Deleted
}

// alike says that two points differ in their numbers at most.
func alike(a, b engine.Point) bool {
	a.N = b.N
	return a == b
}

// heard is how often a process heard of each object; who lists knows all of a kind.
func heard(steps []engine.Step, process string) map[engine.Ref]int {
	times, there := map[engine.Ref]int{}, map[engine.Ref]bool{}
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
		case isNews(s):
			times[engine.ParseKey(s.Point.Kind, s.Point.Object)]++
		}
	}
	return times
}

// isNews says that a process heard something of an object.
func isNews(s *engine.Step) bool {
	return s.Point.Verb == engine.VerbDeliver && s.Point.Detail != engine.Bookmark && s.Outcome != "watch broken"
}

// behind are the objects of which the caches of a process lag behind the server.
func behind(steps []engine.Step, process string) map[engine.Ref]bool {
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
		case isNews(s):
			seen[engine.ParseKey(s.Point.Kind, s.Point.Object)] = s.Version
		}
		for _, c := range s.Changes {
			if c.After != nil && !isHeartbeat(c) {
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

// kindsOf says of which kinds something is unknown, without names.
func kindsOf(unknown map[engine.Ref]bool) string {
	kinds := map[string]bool{}
	for ref, old := range unknown {
		if old {
			kinds["the newest state of a "+ref.Kind] = true
		} else {
			kinds["a "+ref.Kind] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(kinds)), " and ")
}

// firstFailure is the first request or call of a process that fails, and does not in the
// written order. One that a later try makes good counts only if there is no other.
func (p *Player) firstFailure(steps []engine.Step, process string) (first string, lasts bool) {
	for i := range steps {
		s := &steps[i]
		if s.Point.Process != process || s.Point.Verb == engine.VerbDeliver || !hasFailed(s.Outcome) {
			continue
		}
		if at, there := p.written.index[s.Point.String()]; there && hasFailed(p.written.steps[at].Outcome) {
			continue
		}
		name := strings.TrimPrefix(nameOf(s.Point), process+": ")
		if !madeGood(steps[i:]) {
			return name, true
		}
		first = cmp.Or(first, name)
	}
	return first, false
}

// madeGood says that the request of the first step gets what it is for, then or later.
func madeGood(steps []engine.Step) bool {
	return slices.ContainsFunc(steps, func(s engine.Step) bool {
		return alike(s.Point, steps[0].Point) && (!hasFailed(s.Outcome) || s.Point.Verb == "create" && strings.HasPrefix(s.Outcome, "409"))
	})
}

func hasFailed(outcome string) bool {
	return strings.HasPrefix(outcome, "4") || strings.HasPrefix(outcome, "5") || outcome == "connection reset" || outcome == "killed"
}
