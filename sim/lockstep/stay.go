package lockstep

import (
	"regexp"
	"slices"
	"strings"
)

// A process that starts takes longer than many runs, so a child goes on with goroutines that may
// stay: their bubble has ended, and they wait for ever. But one that a program starts only once is
// missing in later runs. So the run of such a child counts only if it leaves the same behind.

// mostStays is how many runs of one child leave goroutines, each with all that it refers to.
const mostStays = 100

// Stays says that a leak has one of the functions whose goroutines may stay.
func Stays(leak string, functions []string) bool {
	return slices.ContainsFunc(functions, func(f string) bool { return strings.Contains(leak, f) })
}

// ofOneProcess is what differs between the same leaks of two runs: addresses, and labels.
var ofOneProcess = regexp.MustCompile(`0x[0-9a-f]+|# labels: .*|\s`)

// stayed is what a run left behind, with numbers and stacks; ok is false if anything else is wrong with it.
func (r Report) stayed(mayStay []string) (left string, ok bool) {
	var all []string
	ok = r.Hung == ""
	for _, leak := range r.Leaks {
		all, ok = append(all, ofOneProcess.ReplaceAllString(leak, "")), ok && Stays(leak, mayStay)
	}
	slices.Sort(all)
	return strings.Join(all, "\n"), ok
}

// leftAny says that goroutines stayed. Such a run is made by a new process or by a used one, as it
// happens, and the two take other branches: so none of them count.
func (c *conductor) leftAny() bool {
	return slices.ContainsFunc(c.seats, func(s *seat) bool { return s.left != "" })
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
