package lockstep

import (
	"slices"
	"strings"
)

// A process that starts takes longer than many runs, so a child goes on with goroutines that may
// stay: their bubble has ended, and they wait for ever. But one that a program starts only once is
// missing in later runs. So the run of such a child counts only if it leaves the same behind.

// mostStays is how many runs of one child leave goroutines, each with all that it refers to.
const mostStays = 100

// Stays says by which of some functions a leak may stay, or "".
func Stays(leak string, functions []string) string {
	if i := slices.IndexFunc(functions, func(f string) bool { return strings.Contains(leak, f) }); i >= 0 {
		return functions[i]
	}
	return ""
}

// stayed names what a run left behind; ok is false if anything else is wrong with it.
func (r Report) stayed(mayStay []string) (left string, ok bool) {
	var all []string
	for _, leak := range r.Leaks {
		all = append(all, Stays(leak, mayStay))
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), "\n"), r.Hung == "" && !slices.Contains(all, "")
}

// doubted says that the run did not leave behind what earlier ones of its process did.
func (s *seat) doubted() bool { return s.inherited != "" && s.left != s.inherited }

// learn compares a run that is doubted with the same in new processes. Where those leave something
// else behind, earlier runs were to blame, and no child of that program goes on with goroutines again.
func (c *conductor) learn(again *conductor) {
	for i, s := range c.seats {
		if s.doubted() && (i >= len(again.seats) || again.seats[i].left != s.left) {
			s.remote.startsOnce.Store(true)
		}
	}
}
