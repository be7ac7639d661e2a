package upgrades

import (
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/internal/workload/upgrade"
	"github.com/vmreplay/vmreplay/sim/internal/world/callstack"
)

// record passes a hazard to Triage. r is the run that shows the hazard, or nil if the CRDs alone do.
func (u *upgrader) record(h *upgrade.Hazard, trigger []string, r *simrun.Result) {
	hazard := &triage.Hazard{Hazard: h, Trigger: trigger, Run: r, Command: u.upgradeCommand()}
	if r != nil {
		hazard.Code = u.blame(h, r)
	}
	u.head.Triage.ReportHazard(hazard)
}

// upgradeCommand returns the command that repeats the upgrades.
func (u *upgrader) upgradeCommand() string {
	args := []string{u.base.Copy.Revision.Label()}
	if dir := workdir.Relative(u.head.Subject.Operator.Dir); dir != "." {
		args = append(args, "--dir", dir)
	}
	if u.head.Options.Upgrade.Rollback {
		args = append(args, "--rollback")
	}
	return "vmreplay diff" + plan.ShellArgs(slices.Concat(args, u.head.Options.ChoiceArgs(), u.head.Options.OperatorArgs()))
}

// If at most smallChange spans of changed lines ran, a span anywhere in the call stack of a request is a likely cause.
// In a larger change, only a span in the nearFrames innermost functions is.
const (
	smallChange = 3
	nearFrames  = 2
)

// blame returns the likely cause of a hazard as a frame of a call stack, or "". That is a changed line that ran, or
// else the line that made the request.
func (u *upgrader) blame(h *upgrade.Hazard, r *simrun.Result) string {
	_, added, err := u.base.Copy.ChangedLines(u.head.Scope.Context())
	if err != nil || h.Rollback { // the old code is not in the working tree
		return ""
	}
	program, ran := u.head.Subject.Code(), coverage.Set{}
	ran.Add(r.Blocks)
	spans, _ := ChangedLines(program.Report(ran, nil), u.head.Subject.Module(), added)
	for i, caller := range h.Callers {
		at := callstack.Parse(caller)
		first, last := program.Extent(coverage.Position{File: at.File, Line: at.Line})
		j := slices.IndexFunc(spans, func(s FileSpan) bool { return s.File == at.File && first <= s.First && s.First <= last })
		if j >= 0 && (i < nearFrames || len(spans) <= smallChange) {
			at.Line = spans[j].First
			return at.String()
		}
	}
	switch {
	case len(spans) == 1:
		return spans[0].File + ":" + strconv.Itoa(spans[0].First)
	case len(h.Callers) > 0:
		return h.Callers[0]
	}
	return ""
}
