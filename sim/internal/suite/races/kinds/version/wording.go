package version

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Describe implements kinds.FaultKind.
func (VersionKind) Describe(test *suite.TestRun, _ bool) (clauses []string) {
	for _, d := range test.Digits {
		write := runquery.SideOf(nil, d.Write).Text
		clauses = append(clauses, fmt.Sprintf("the resource version gains a digit, from %d to %d, when %s", d.Last, d.Next, write))
	}
	return clauses
}

// DescribePoint describes an entry of a schedule without the help of a run. It returns "" for a fault of another kind.
func (VersionKind) DescribePoint(f engine.Fault) string {
	write, isOfVersion := suite.WriteAfterDigit(f)
	if !isOfVersion {
		return ""
	}
	return "the resource version gains a digit before " + write
}

// Explain implements kinds.FaultKind. A digit before any of several writes may break one comparison, so the assertion
// identifies the race, or else the operation in which a controller has acted differently.
func (VersionKind) Explain(a *analysis.FailureAnalysis, r *races.Race, v analysis.ControlVerdict) {
	var write *suite.Operation
	for _, test := range a.Result.Tests {
		for _, d := range test.Digits {
			write = d.Write
		}
	}
	r.Sides = a.SidesOf(write)
	blamed := races.BlamedCode{Lines: []wire.StackLine{a.Failing.Failure.Place}, Detail: suite.VersionProcess}
	if o := v.RacingWrite; o != nil && len(o.Stack) > 0 {
		blamed.Lines = suite.LineAndCaller(o.Stack)
		blamed.IsController = true
		side := runquery.SideOf(nil, o)
		if !slices.Contains(a.Operations(), o) {
			side.Text = "only in a passing run, " + side.Text
		}
		r.Sides = append(r.Sides, side)
	} else {
		r.Sides = append(r.Sides, races.FailedAssertion(r))
	}
	r.Cause = blamed.Lines[0]
	r.ID, r.OtherIDs = races.Identify(a.Suite(), r, blamed)
}
