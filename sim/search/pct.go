package search

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// PCT (Burckhardt et al. 2010) gives each of n threads a random priority, and at
// d-1 random ones of k decisions drops that of the thread that is about to act.
// Here a thread is one watch of one process, or the rest of a process; a priority
// is a delay of all of its decisions, by rank; a drop is a long delay.

// rank is how long a thread's decisions wait for each thread of higher priority.
// It is longer than a stand-in takes from an event to its write.
const rank = 20 * time.Millisecond

// A PCT is what the schedules of that phase are drawn from.
type PCT struct {
	Threads   int `json:"threads"`   // n
	Decisions int `json:"decisions"` // k
	Depth     int `json:"depth"`     // d
	// Probability is the least with which one schedule meets an order that takes
	// d constraints, as far as its delays can bring that order about: 1/(n k^(d-1)).
	Probability float64 `json:"probability"`

	points  []engine.Point
	threads []int                 // of the points
	room    map[int]time.Duration // from those of a user to what he does next with the object, which has to stay next
	longest time.Duration
}

func (p *Player) pct(depth int, longest time.Duration) PCT {
	c := PCT{Depth: depth, longest: longest, room: map[int]time.Duration{}}
	numbers := map[string]int{}
	for i := range p.written.steps {
		pt := p.written.steps[i].Point
		if pt.Detail == engine.Bookmark || pt.Process == engine.InformerClock {
			continue
		}
		thread := threadOf(pt)
		if _, known := numbers[thread]; !known {
			numbers[thread] = len(numbers)
		}
		if pt.Process == engine.User {
			if next := p.sequel(i); next >= 0 {
				c.room[len(c.points)] = p.written.steps[next].At - p.written.steps[i].At
			}
		}
		c.points = append(c.points, pt)
		c.threads = append(c.threads, numbers[thread])
	}
	c.Threads, c.Decisions = len(numbers), len(c.points)
	c.Probability = 1 / (float64(c.Threads) * math.Pow(float64(c.Decisions), float64(depth-1)))
	return c
}

func threadOf(p engine.Point) string {
	if p.Verb == engine.VerbDeliver {
		return p.Process + " " + p.Kind
	}
	return p.Process
}

// within is how many schedules to play, of at most so many: as many as it takes on
// average to meet one order of that depth. At depth 10 that number is more than an
// int holds.
func (c *PCT) within(most int) int {
	if expected := math.Ceil(1 / c.Probability); expected < float64(most) {
		return int(expected)
	}
	return most
}

// schedule is the PCT schedule of a number.
func (c *PCT) schedule(seed, number uint64) fault.Schedule {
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
		if d := time.Duration(ranks[c.threads[i]])*rank + dropped[i]; d > 0 {
			s = append(s, engine.Fault{Point: point.String(), Delay: d})
		}
	}
	return s
}

// mostAtRandom is how many faults a random schedule has at most.
const mostAtRandom = 6

// randomSchedule draws from all faults: two with probability 1/2, three with
// 1/4 and so on, at most one of a decision. A fault comes with the one that leads to its decision.
func randomSchedule(from []fault.Schedule, seed, number uint64) fault.Schedule {
	random := rand.New(rand.NewPCG(seed^0x72616e646f6d, number))
	n := 2
	for n < mostAtRandom && random.IntN(2) == 0 {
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
