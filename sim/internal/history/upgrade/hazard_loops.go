package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// HotLoop returns the failed check of a run that was stopped in a hot loop, or nil.
func HotLoop(r *run.Result) *check.Result {
	if i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == check.HotLoop && !c.OK }); i >= 0 {
		return &r.Checks[i]
	}
	return nil
}

// loops returns a hazard if the run was stopped in a hot loop after the takeover.
func (t *UpgradeTrial) loops() []Hazard {
	failed := HotLoop(t.Result)
	if failed == nil || t.Result.Trace.End < t.From {
		return nil
	}
	return []Hazard{{
		Type: Loops, Rank: consequence.Wasteful, Title: fmt.Sprintf("The operator is in a hot loop after the %s", t.event()),
		Effect: strings.Split(failed.Message, "\n"), Cause: []string{t.actor() + " does not converge on the existing objects"},
	}}
}
