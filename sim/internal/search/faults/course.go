package faults

import (
	"cmp"
	"crypto/sha256"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/predict"
)

// A Course is the series of searches that try gives one scenario, each with a larger budget than the one before. Every
// search of a course begins with the sweep, and repeats the schedules of the earlier ones from their journal.
//
// The sweep fails each place in the source that writes once, crashes the process after each once, and delays each
// watched kind once. A run has many such faults, and the analysis of a failure finds those that matter.
type Course struct {
	// SweepOnly ends the next search after the sweep.
	SweepOnly bool
	// Outdated, if set, ends a search as soon as it returns true, because the scenario has to be learned again.
	Outdated func() bool

	sweep    []fault.Schedule
	failures Carryover
	// places numbers the decision points of the writes by their place in the source, and faulted says for each place
	// whether a fault has hit it.
	places  map[string]int
	faulted []bool
	// earlier holds the schedules of the searches that have ended, and latest those of the current one.
	earlier map[string]bool
	latest  []string
}

const (
	// maxSweptPlaces bounds the places that a sweep reaches. The later phases may reach the others.
	maxSweptPlaces = 96
	// kindsPerLag is how many watches lag in one schedule of a sweep.
	kindsPerLag = 4
	// downAfterCrash is how long a process stays down in a sweep.
	downAfterCrash = time.Second
)

// Writes returns the number of places in the source that write in the run without faults, and how many of them have had
// a fault. Both are 0 before the first search.
func (c *Course) Writes() (faulted, all int) {
	for _, hit := range c.faulted {
		if hit {
			faulted++
		}
	}
	return faulted, len(c.faulted)
}

// sweepOf returns the schedules of the sweep. The watch with most of the process's own writes lags first and alone,
// because that schedule finds more than any other.
func (c *Course) sweepOf(p *Player, in windows) []fault.Schedule {
	if c.places != nil {
		return c.sweep
	}
	writes, lags := c.findPlaces(p, in), p.generator().lateCaches(in)
	writes = writes[:min(len(writes), maxSweptPlaces)]
	first := min(len(lags), 1)
	c.sweep = slices.Concat(lags[:first], failEach(writes), crashAfterEach(writes))
	for some := range slices.Chunk(lags[first:], kindsPerLag) {
		c.sweep = append(c.sweep, slices.Concat(some...))
	}
	return c.sweep
}

// findPlaces returns the first write of each place: see predict.Place.
func (c *Course) findPlaces(p *Player, in windows) (first []engine.Point) {
	places := map[engine.Point]string{}
	for _, s := range p.detailedReference().Trace.Steps {
		if s.Exchange != nil && len(s.Changes) > 0 {
			places[s.Point] = predict.Place(&s)
		}
	}
	c.places = map[string]int{}
	var names []string
	for s := range p.generator().candidateSteps(p.generator().firstUserStep(), in) {
		if !engine.IsWrite(s.Point.Verb) || len(s.Changes) == 0 {
			continue
		}
		name := cmp.Or(places[s.Point], s.Point.Name())
		place := slices.Index(names, name)
		if place < 0 {
			place, names, first = len(names), append(names, name), append(first, s.Point)
		}
		c.places[s.Point.String()] = place
	}
	c.faulted = make([]bool, len(names))
	return first
}

// failEach returns schedules that together fail each write. No schedule has two writes with the same name, because the
// retry of the first would take the number of the second.
func failEach(writes []engine.Point) (all []fault.Schedule) {
	var groups [][]engine.Point
	for _, w := range writes {
		i := slices.IndexFunc(groups, func(group []engine.Point) bool {
			return len(group) < maxFailedWrites && !slices.ContainsFunc(group, func(other engine.Point) bool { return other.Name() == w.Name() })
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], w)
	}
	for _, group := range groups {
		all = append(all, withEffect(group, fault.Status(http.StatusInternalServerError)))
	}
	return all
}

// crashAfterEach returns schedules that together crash the process after each write.
func crashAfterEach(writes []engine.Point) (all []fault.Schedule) {
	for some := range slices.Chunk(writes, maxFailedWrites) {
		all = append(all, withEffect(some, fault.Crash{When: fault.After, Restart: downAfterCrash}))
	}
	return all
}

func withEffect(points []engine.Point, effect engine.Effect) (s fault.Schedule) {
	for _, point := range points {
		s = append(s, engine.Fault{Point: point.String(), Effect: effect})
	}
	return s
}

// record takes note of a schedule that has a verdict. c may be nil, as in the methods below.
func (c *Course) record(s fault.Schedule, o *ScheduleOutcome) {
	if c == nil {
		return
	}
	c.latest = append(c.latest, digest(s))
	for _, f := range s {
		if place, isWrite := c.places[f.Point]; isWrite && f.Effect != nil && !slices.Contains(o.Unapplied, f.Point) {
			c.faulted[place] = true
		}
	}
}

func (c *Course) endSearch() {
	if c == nil {
		return
	}
	earlier := map[string]bool{} // a copy, because the function of costs reads the old set on a worker
	maps.Copy(earlier, c.earlier)
	for _, id := range c.latest {
		earlier[id] = true
	}
	c.earlier, c.latest = earlier, nil
}

// costs returns the function that says what a schedule costs, given the steps of the run without faults. A schedule
// that an earlier search has run costs next to nothing.
func (c *Course) costs(steps int) func(fault.Schedule) int {
	var earlier map[string]bool
	if c != nil {
		earlier = c.earlier
	}
	return func(s fault.Schedule) int {
		if len(earlier) > 0 && earlier[digest(s)] {
			return 1
		}
		return loop.CostOf(loop.OperatorStart, steps)
	}
}

func (c *Course) isOutdated() bool { return c != nil && c.Outdated != nil && c.Outdated() }

// digest is like identify, but short: a schedule may have thousands of faults.
func digest(s fault.Schedule) string {
	sum := sha256.Sum256([]byte(Identify(s)))
	return string(sum[:16])
}
