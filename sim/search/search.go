package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// Options configure a search. The zero value is valid.
type Options = faults.Options

// A Search looks for schedules that make one variant of one scenario fail. Its method Do runs it.
type Search = faults.Search

// Progress describes how far a search has come.
type Progress = faults.SearchProgress

// A Window is a period of virtual time in the run without faults, to which faults can be limited.
type Window = faults.Window

// Guided holds a failing schedule that the caller has found itself, with Player.Probe and Player.Next.
type Guided = faults.GuidedFailure

// A Carryover passes the failures of one search on to the next search of the same scenario, variant and seed.
type Carryover = faults.Carryover

const (
	// DefaultBudget covers every single fault of a short scenario, and a few hundred schedules of each later phase.
	DefaultBudget = finding.DefaultBudget
	// DefaultDepth makes a search try pairs of faults too.
	DefaultDepth = finding.DefaultDepth
	// DefaultBound is the default time after the last fault within which the checks must hold.
	DefaultBound = finding.DefaultBound
)

// NewSearch prepares a search. p executes, in this process, the runs that plan the search and that
// shrink findings. runner executes all others.
func NewSearch(p *Player, runner Runner, o Options) *Search {
	return faults.NewSearch(p, runner, o)
}

// Shrink returns the smallest schedule for which same still holds, starting from one for which it does. It is
// deterministic, and calls same at most once for each schedule.
func Shrink(s fault.Schedule, same func(fault.Schedule) bool) fault.Schedule {
	return faults.Shrink(s, same)
}
