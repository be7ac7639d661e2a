package faults

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// PCT (probabilistic concurrency testing, Burckhardt et al. 2010) gives each of n threads a random
// priority, and lowers the running thread's priority at d-1 random points out of k. Here a thread
// is one watch of one process, or all other decisions of a process. A priority is a delay of all
// the thread's decisions, proportional to its rank, and lowering it is one long delay.

// rankDelay is how long each step of a PCT thread is delayed for each thread of higher priority. It
// exceeds the time that a simulated cluster component takes to react to an event with a write.
const rankDelay = 20 * time.Millisecond

// A pctPlan generates the PCT schedules of one scenario.
type pctPlan struct {
	finding.PCT

	points  []engine.Point
	threads []int                 // the PCT thread that each decision point belongs to
	room    map[int]time.Duration // by index in points: the generator's room of a timeline event, which a delay must stay below
	longest time.Duration
}

func (g generator) pct(depth int, longest time.Duration, in windows) pctPlan {
	c := pctPlan{PCT: finding.PCT{Depth: depth}, longest: longest, room: map[int]time.Duration{}}
	numbers := map[string]int{}
	for i := range g.reference.steps {
		pt := g.reference.steps[i].Point
		if pt.Detail == engine.Bookmark || pt.Process == engine.InformerClock || !in.contain(g.reference.steps[i].At) {
			continue
		}
		thread := threadOf(pt)
		if _, known := numbers[thread]; !known {
			numbers[thread] = len(numbers)
		}
		if pt.Process == engine.User {
			c.room[len(c.points)] = g.room(i)
		}
		c.points = append(c.points, pt)
		c.threads = append(c.threads, numbers[thread])
	}
	c.Threads, c.Decisions = len(numbers), len(c.points)
	if c.Decisions > 0 {
		c.Probability = 1 / (float64(c.Threads) * math.Pow(float64(c.Decisions), float64(depth-1)))
	}
	return c
}

func threadOf(p engine.Point) string {
	if p.Verb == engine.VerbDeliver {
		return p.Process + " " + p.Kind
	}
	return p.Process
}

// within returns how many schedules to run: the expected number needed to hit a bug of this depth,
// but at most limit. At depth 10 the expected number overflows an int.
func (c *pctPlan) within(limit int) int {
	if expected := math.Ceil(1 / c.Probability); expected < float64(limit) {
		return int(expected)
	}
	return limit
}

// schedule returns the PCT schedule with the given number.
func (c *pctPlan) schedule(seed, number uint64) fault.Schedule {
	random := rand.New(rand.NewPCG(seed, number))
	ranks := random.Perm(c.Threads)
	dropped := map[int]time.Duration{}
	for range c.Depth - 1 {
		i := random.IntN(c.Decisions)
		long := slices.DeleteFunc(slices.Clone(fault.Delays(c.points[i])), func(d time.Duration) bool { return d < time.Second || c.longest > 0 && d > c.longest })
		dropped[i] = long[random.IntN(len(long))]
		if room, limited := c.room[i]; limited && dropped[i] >= room {
			dropped[i] = 0
		}
	}
	var s fault.Schedule
	for i, point := range c.points {
		if d := time.Duration(ranks[c.threads[i]])*rankDelay + dropped[i]; d > 0 {
			s = append(s, engine.Fault{Point: point.String(), Delay: d})
		}
	}
	return s
}

// maxRandomFaults is the largest number of faults that a random schedule draws.
const maxRandomFaults = 6

// randomSchedule draws two faults with probability 1/2, three with 1/4 and so on, at most one for
// each decision point. If a decision point is reached only after another fault, that fault is
// included too.
func randomSchedule(from []fault.Schedule, seed, number uint64) fault.Schedule {
	random := rand.New(rand.NewPCG(seed^0x72616e646f6d, number))
	n := 2
	for n < maxRandomFaults && random.IntN(2) == 0 {
		n++
	}
	var s fault.Schedule
	taken := map[string]bool{}
	for range n {
		if len(s) >= n {
			break
		}
		for _, p := range from[random.IntN(len(from))] {
			if !taken[p.Point] {
				taken[p.Point] = true
				s = append(s, p)
			}
		}
	}
	return s
}
