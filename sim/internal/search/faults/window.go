package faults

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Window is a period of virtual time in the run without faults. It includes From and excludes Until. If
// Until is 0, it lasts to the end of the run.
type Window struct{ From, Until time.Duration }

// windows are the periods in which a search injects faults. No window at all means the whole run.
type windows []Window

// index returns the number of the first window that contains the given time, or -1.
func (all windows) index(at time.Duration) int {
	if len(all) == 0 {
		return 0
	}
	return slices.IndexFunc(all, func(w Window) bool { return w.From <= at && (w.Until == 0 || at < w.Until) })
}

func (all windows) contain(at time.Duration) bool { return all.index(at) >= 0 }

// split returns all, or else the whole run as two windows that meet at the given time.
func (all windows) split(at time.Duration) windows {
	if len(all) > 0 || at == 0 {
		return all
	}
	return windows{{Until: at}, {From: at}}
}

// from returns all, or else the run from the given time on.
func (all windows) from(at time.Duration) windows {
	if len(all) > 0 || at == 0 {
		return all
	}
	return windows{{From: at}}
}

// occurrences returns a function that numbers the decision points with one name in each window, from 1.
func (all windows) occurrences(steps []engine.Step) func(*engine.Step) int {
	type name struct {
		engine.Point
		window int
	}
	nameOf := func(s *engine.Step) name {
		n := name{s.Point, all.index(s.At)}
		n.N = 0
		return n
	}
	first := map[name]int{}
	for i := range steps {
		if n := nameOf(&steps[i]); len(all) > 0 && first[n] == 0 {
			first[n] = steps[i].Point.N
		}
	}
	return func(s *engine.Step) int { return s.Point.N - max(first[nameOf(s)]-1, 0) }
}

// outsideWindows reports whether the run without faults has the decision point, but in none of the
// windows. A decision point that only a fault leads to belongs to the window of that fault.
func (s *Search) outsideWindows(point string) bool {
	i, known := s.player.reference.index[point]
	return known && !windows(s.o.Windows).contain(s.player.reference.steps[i].At)
}
