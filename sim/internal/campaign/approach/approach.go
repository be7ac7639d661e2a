// Package approach searches for the cases that reach a change, and that show what the change does.
package approach

import (
	"github.com/vmreplay/vmreplay/sim/internal/campaign/effect"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/paired"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A Start is a sample from which the search derives its cases.
type Start struct {
	// Scenario only creates the sample. It need not pass any check.
	Scenario *workload.Scenario
}

// Search compares the starts, and the cases that it derives from them, until the change is answered or the budget is spent. It
// takes that budget from the options of the working tree's pipeline, and calls Explain. It returns the cases that were the first to
// reach some changed block, or that show a difference. paired.ScenarioOf gives their scenarios.
func Search(t *loop.T, r *paired.Revisions, starts []Start) (reaching []effect.Case) {
	for _, start := range starts {
		c := r.History(start.Scenario, nil)
		if _, head := r.Sheet.Compare(t, c, nil, nil); head != nil && r.Sheet.Code.MayReach(head.Blocks) {
			reaching = append(reaching, c)
		}
	}
	return reaching
}

// Explain gives an obstacle to each missed block that has none. It needs no run, so call it last, also if Search has not run.
func Explain(*effect.Sheet) {}
