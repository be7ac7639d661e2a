package coordinator

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// Starting a process takes longer than many runs, so a child is reused even if it leaks allowed
// goroutines; their run has ended, so they stay blocked forever. But a goroutine that the program
// starts only once per process would be missing from later runs. So a run in a reused child counts
// only if it leaks the same goroutines as the run before.

// maxLeakyRuns is how many runs with leaks a child may serve. Each leaked goroutine retains all the
// memory that it references.
const maxLeakyRuns = 100

// leakNoise matches what differs between equal leaks of two runs: addresses, labels and white
// space.
var leakNoise = regexp.MustCompile(`0x[0-9a-f]+|# labels: .*|\s`)

// leakSignature returns the counts and stacks of a run's leaks in comparable form. ok is false if
// the run hung or has a leak that is not allowed.
func leakSignature(r *protocol.Report, mayStay []string) (left string, ok bool) {
	var all []string
	ok = r.Hung == ""
	for _, leak := range r.Leaks {
		all, ok = append(all, leakNoise.ReplaceAllString(leak, "")), ok && protocol.Stays(leak, mayStay)
	}
	slices.Sort(all)
	return strings.Join(all, "\n"), ok
}

// anyLeaked reports whether any child leaked goroutines. Such a run may execute in a fresh or a
// reused process, and the two take different code branches, so its branch coverage is discarded.
func (c *coordinator) anyLeaked() bool {
	return slices.ContainsFunc(c.peers, func(s *peer) bool { return s.leaks != "" })
}

// leaksDiffer reports whether this run's leaks differ from those of the child's previous run.
func (s *peer) leaksDiffer() bool { return s.priorLeaks != "" && s.leaks != s.priorLeaks }

// compareLeaks compares a run whose leaks differ with its repetition in fresh processes. If those
// leak something else, earlier runs caused the difference, and that program's children are never
// again reused after a leak.
func (c *coordinator) compareLeaks(again *coordinator) {
	for i, s := range c.peers {
		if s.leaksDiffer() && (i >= len(again.peers) || again.peers[i].leaks != s.leaks) {
			s.remote.leaksVary.Store(true)
		}
	}
}
