package behaviour

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// A Subject is an object whose histories run on both revisions.
type Subject interface {
	Script(history.History) *history.Script
	// Run runs a history on both revisions. A run is nil if its revision cannot run the history.
	Run(t *loop.T, h history.History, seed uint64) (base, head *Run)
}

// A Change is a set of differences, with the smallest history that was found to show them.
type Change struct {
	Subject     Subject
	History     history.History
	Differences []oracle.Difference
}

// A Comparer collects the changes that the histories of an operator show, each difference once.
type Comparer struct {
	Waivers []oracle.Waiver
	// Changes are in the order in which they were found.
	Changes []Change

	// examined holds the differences that were reported, or that turned out to be random.
	examined map[Key]bool
	shrunk   int // the number of histories that shrinking has run
}

// Shrinking runs at most maxShrinkEach histories for one change, and maxShrinkAll for all.
const (
	maxShrinkEach = 16
	maxShrinkAll  = 120
)

// Add compares the runs of a history, after each of its actions.
func (c *Comparer) Add(t *loop.T, s Subject, h history.History, base, head *Run) {
	if c.examined == nil {
		c.examined = map[Key]bool{}
	}
	var lengths []int
	var times []time.Duration
	for i, start := range s.Script(h).Starts {
		if i > 0 && h.Steps[i].After == 0 { // the operator has converged
			lengths, times = append(lengths, i), append(times, start-time.Nanosecond)
		}
	}
	lengths, times = append(lengths, len(h.Steps)), append(times, max(base.Trace.End, head.Trace.End))
	before, after := state.StatesAt(base.Trace, base.Processes, times), state.StatesAt(head.Trace, head.Processes, times)
	for i, n := range lengths {
		for _, d := range Differences(before[i], after[i], c.Waivers) {
			if key := KeyOf(d); !c.examined[key] && !t.Stopped() {
				c.examine(t, s, history.History{Initial: h.Initial, Steps: h.Steps[:n], Interval: h.Interval}, key)
				c.examined[key] = true
			}
		}
	}
}

// examine shrinks a history that shows a difference, and records a change if another seed confirms it.
func (c *Comparer) examine(t *loop.T, s Subject, h history.History, key Key) {
	h = c.shrink(t, s, h, key)
	var base, head [2]oracle.State
	for i := range base {
		before, after := s.Run(t, h, uint64(i+1))
		if before == nil || after == nil {
			return
		}
		base[i], head[i] = before.End(), after.End()
	}
	change := Change{Subject: s, History: h}
	for _, d := range Stable(base, head, c.Waivers) {
		if !c.examined[KeyOf(d)] {
			change.Differences = append(change.Differences, d)
		}
	}
	for _, d := range Differences(base[0], head[0], c.Waivers) {
		c.examined[KeyOf(d)] = true
	}
	if len(change.Differences) > 0 {
		c.Changes = append(c.Changes, change)
	}
}

// shrink returns the simplest version of h that it finds which ends with the difference.
func (c *Comparer) shrink(t *loop.T, s Subject, h history.History, key Key) history.History {
	var guesses []history.History
	if n := len(h.Steps); n > 1 { // the difference appeared with the last action, which may be enough
		guesses = append(guesses, history.History{Initial: h.Initial, Steps: h.Steps[n-1:]})
	}
	keeps := func(h history.History) bool {
		if c.shrunk == maxShrinkAll || t.Stopped() {
			return false
		}
		c.shrunk++
		base, head := s.Run(t, h, 1)
		return base != nil && head != nil &&
			slices.ContainsFunc(Differences(base.End(), head.End(), c.Waivers), func(d oracle.Difference) bool { return KeyOf(d) == key })
	}
	return histories.Shrinker{Script: s.Script, Keeps: keeps, Limit: maxShrinkEach}.Shrink(h, guesses...)
}
