package kinds

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/clock"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/latestart"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/relist"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/request"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/stall"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/version"
)

// A KindRow gives a kind of fault its share of the rounds in each phase of a search.
type KindRow struct {
	FaultKind
	Shares map[SearchPhase]RoundShare
}

// All lists the kinds. A later row takes a round, and decides about a schedule, before an earlier one. Requests get whatever
// no other kind takes, and so get most: they find most for each CPU second. vmreplay test --verbose prints those figures.
var All = []KindRow{
	{request.RequestKind{}, nil},
	{stall.StallKind{}, map[SearchPhase]RoundShare{Early: {Weight: 2, First: 1}, Late: {Weight: 4, First: 1}, NoRequests: {Weight: 8}}},
	{clock.ClockKind{}, map[SearchPhase]RoundShare{Early: {Weight: 1, First: 3}, Late: {Weight: 2, First: 2}, NoRequests: {Weight: 2, First: 3}}},
	{latestart.LateStartKind{}, map[SearchPhase]RoundShare{Early: {Weight: 1, First: -1}, Late: {Weight: 2, First: 3}, NoRequests: {Weight: 1, First: 6}}},
	{version.VersionKind{}, map[SearchPhase]RoundShare{Early: {Weight: 1, First: 4}, Late: {Weight: 1, First: -1}, NoRequests: {Weight: 1, First: -1}}},
	{relist.RelistKind{}, map[SearchPhase]RoundShare{Early: {Weight: 1, First: -2}, Late: {Weight: 1, First: 5}, NoRequests: {Weight: 1, First: 5}}},
}

// Usual names the kind of the first row, which gets every round that no other kind takes.
var Usual = All[0].Name()

// Of returns the kind that decides about a schedule.
func Of(s races.Schedule) FaultKind {
	for _, row := range slices.Backward(All[1:]) {
		if row.Decides(s) {
			return row.FaultKind
		}
	}
	return All[0].FaultKind
}

// DescribePoint returns a kind's own clause for a saved fault, or "" for a plain delay or error.
func DescribePoint(f engine.Fault) string {
	for _, row := range All {
		describer, hasOwnPoints := row.FaultKind.(pointDescriber)
		if !hasOwnPoints {
			continue
		}
		if clause := describer.DescribePoint(f); clause != "" {
			return clause
		}
	}
	return ""
}
