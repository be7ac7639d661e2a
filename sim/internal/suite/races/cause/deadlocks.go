package cause

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// BlameForDeadlock has neither the test nor the class, so all ways to one deadlock are one finding.
func BlameForDeadlock(d *wire.Deadlock) races.BlamedCode {
	b := races.BlamedCode{Detail: "deadlock"}
	for _, p := range slices.Backward(runquery.CausesOf(d)) {
		b.Lines = append(b.Lines, p.Line())
	}
	b.Lines = slices.Compact(b.Lines)
	return b
}

// explainDeadlock completes the race of a decisive deadlock.
func explainDeadlock(a *analysis.FailureAnalysis, r *races.Race, d *wire.Deadlock) {
	if len(a.Schedule.Faults()) > len(a.Schedule.Unapplied(a.Result)) {
		kinds.Of(a.Schedule).Explain(a, r, analysis.ControlVerdict{}) // for the operations whose order leads to the deadlock
	}
	r.ID, r.OtherIDs = races.Identify(a.Suite(), r, BlameForDeadlock(d))
	r.Cause = r.Failure.Place
	for _, p := range runquery.CausesOf(d) {
		if len(p.Stack) > 0 {
			r.Cause = p.Line()
		}
	}
}
