package racefile

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// verbContinue is the verb of the row at which a stall ends.
const verbContinue = "continue"

// stallRows returns the rows of a test's stalls, of the operations that overtake them, and of their ends.
func stallRows(t *suite.TestRun, end time.Duration) []*Row {
	var ends, stalls, overtakers []*Row
	for i := range t.Stalls {
		stall := &t.Stalls[i]
		begun := visitRow(t, &stall.SyncVisit, "stalls")
		begun.Stall = stall
		stalls = append(stalls, begun)
		if stall.Overtaker != nil {
			overtakers = append(overtakers, visitRow(t, stall.Overtaker, "overtakes the stalled goroutine"))
		}
		if at := stall.At + stall.Delay; at <= end {
			ended := &Row{Test: t, Step: engine.Step{Point: begun.Point, Raised: at, At: at, Outcome: "the stall ends"}}
			ended.Point.Verb = verbContinue
			ends = append(ends, ended)
		}
	}
	return slices.Concat(ends, stalls, overtakers) // the order within one instant
}

// visitRow returns a row whose name is that of the visit's point.
func visitRow(t *suite.TestRun, v *wire.SyncVisit, outcome string) *Row {
	point := engine.Point{Process: wire.StallProcess, Verb: string(v.Verb), Object: strings.TrimPrefix(v.Name, string(v.Verb)+" "), N: v.N}
	step := engine.Step{Point: point, Raised: v.At, At: v.At, Outcome: outcome, Exchange: exchangeOf(v.Stack)}
	return &Row{Test: t, Step: step, place: &v.SyncPlace}
}

// accessRows returns the rows of a test's data race, the earlier access first. Both have the time of the report, because
// the detector does not say when the earlier one was.
func accessRows(t *suite.TestRun, at time.Duration) (rows []*Row) {
	if t.Failure == nil || t.Failure.DataRace == nil {
		return nil
	}
	outcomes := [...]string{"data race", "at this time or earlier"}
	for i, a := range slices.Backward(t.Failure.DataRace.Accesses[:]) {
		point := engine.Point{Process: wire.StallProcess, Verb: string(a.Kind), Object: "in " + cmp.Or(a.Line().Function, "an unknown function"), N: len(rows) + 1}
		step := engine.Step{Point: point, Raised: at, At: at, Outcome: outcomes[i], Exchange: exchangeOf(a.Stack)}
		rows = append(rows, &Row{Test: t, Step: step, access: len(rows) + 1})
	}
	return rows
}

// lineOf returns the innermost line of a place in the user's module, or else the library's line without its folder.
func lineOf(p *wire.SyncPlace) wire.StackLine {
	if len(p.Stack) > 0 {
		return p.Stack[0]
	}
	return wire.StackLine{File: path.Base(p.Line.File), Line: p.Line.Line}
}
