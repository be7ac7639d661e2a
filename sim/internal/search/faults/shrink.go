package faults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// Shrink returns the smallest schedule for which same still holds, starting from one for which it
// does. It first minimizes the number of faults, and then the type and delay of each. No fault can
// be removed from the result. Shrink is deterministic, and calls same at most once for each
// schedule.
func Shrink(s fault.Schedule, same func(fault.Schedule) bool) fault.Schedule {
	ask := memoize(same)
	s = Fewest(slices.Clone(s), ask)
	for {
		before := Identify(s)
		for i := range s {
			s = simplify(s, i, ask)
		}
		s = Fewest(s, ask)
		if Identify(s) == before {
			return s
		}
	}
}

// memoize caches the results of a predicate.
func memoize(ask func(fault.Schedule) bool) func(fault.Schedule) bool {
	known := map[string]bool{}
	return func(s fault.Schedule) bool {
		id := Identify(s)
		answer, asked := known[id]
		if !asked {
			answer = ask(s)
			known[id] = answer
		}
		return answer
	}
}

// FewestFaults is Fewest for a schedule. It calls same at most once for each schedule.
func FewestFaults(s fault.Schedule, same func(fault.Schedule) bool) fault.Schedule {
	return Fewest(s, memoize(same))
}

// Fewest removes the elements of a list that are not needed: large chunks first, then one at a time, until no element
// can go. The result is the last list that suffices has accepted, or else s. Earlier elements are removed first.
func Fewest[S ~[]E, E any](s S, suffices func(S) bool) S {
	for size := (len(s) + 1) / 2; size > 1; size /= 2 {
		s = removeChunks(s, size, suffices)
	}
	for {
		shorter := removeChunks(s, 1, suffices)
		if len(shorter) == len(s) {
			return s
		}
		s = shorter
	}
}

// removeChunks tries once to remove each chunk of a size.
func removeChunks[S ~[]E, E any](s S, size int, suffices func(S) bool) S {
	for from := 0; from < len(s); {
		without := slices.Concat(s[:from], s[min(from+size, len(s)):])
		isEnough := suffices(without)
		if isEnough {
			s = without
		} else {
			from += size
		}
	}
	return s
}

// simplify replaces fault i with the simplest fault with which the schedule still fails. Each group
// of candidates lists faults of one type by increasing strength, and is searched by bisection,
// because a stronger fault usually causes the failure if a weaker one does.
func simplify(s fault.Schedule, i int, ask func(fault.Schedule) bool) fault.Schedule {
	for _, ladder := range fault.Simpler(s[i]) {
		with := func(rung int) fault.Schedule {
			other := slices.Clone(s)
			other[i] = ladder[rung]
			return other
		}
		below, does := -1, len(ladder)
		for next := 0; next < len(ladder) && does == len(ladder); next = 2*next + 1 {
			if ask(with(next)) {
				does = next
			} else {
				below = next
			}
		}
		for does-below > 1 {
			if middle := (below + does) / 2; ask(with(middle)) {
				does = middle
			} else {
				below = middle
			}
		}
		if does < len(ladder) {
			return with(does)
		}
	}
	return s
}

// Identify returns a unique text for a schedule. It includes each effect's type, because several
// effects have the same value, true.
func Identify(s fault.Schedule) string {
	var text strings.Builder
	for _, f := range s {
		fmt.Fprintf(&text, "%q %d %T %#v\n", f.Point, f.Delay, f.Effect, f.Effect)
	}
	return text.String()
}
