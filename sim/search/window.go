package search

import (
	"slices"
	"time"
)

// A Window is a period of virtual time in the baseline run. It includes From and excludes Until. If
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

// outsideWindows reports whether the baseline run has the decision point, but in none of the
// windows. A decision point that only a fault leads to belongs to the window of that fault.
func (s *Search) outsideWindows(point string) bool {
	i, known := s.player.reference.index[point]
	return known && !windows(s.o.Windows).contain(s.player.reference.steps[i].At)
}
