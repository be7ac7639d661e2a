package pipeline

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// record reports a hazard. r is the run that shows the hazard, or nil if the CRDs alone do.
func (u *upgrader) record(t *loop.T, h *upgrade.Hazard, trigger []string, r *run.Result, blocked blockage) {
	stated := &finding.Statement{
		ID: h.ID(), Cause: cause.Cause{Check: string(h.Type), Why: h.Field}, Rank: h.Rank, Consequence: consequenceOf(h, r),
		Account: render.Account{Title: h.Title, Effect: h.Effect, Conduct: h.Cause},
	}
	if at := u.blame(h, r); at != "" {
		stated.Code = cause.Suspects{{What: "the code that makes the difference", At: []string{at}}}
	}
	t.Report(loop.Violation{
		About: u.head.FaultFreeReport(ids.UpgradeScenario, u.head.Subject.CRDFile(h.Object.Kind)), Run: r, Stated: stated,
		Trigger: trigger, Message: strings.Join(h.Effect, "\n"), Replay: u.upgradeCommand(),
		Judge: func(_ *loop.Violation, f *finding.Finding) {
			d := blocked.doubtAbout(h.Type)
			f.Doubt = d.Needs
			f.Remedy = d.Remedy
			f.SetLacksInput(d.LacksInput)
		},
	})
}

// consequenceOf ranks a hazard. A restart of the pods and a hot loop are not minor, because the upgrade brings them to
// every cluster that runs the operator.
func consequenceOf(h *upgrade.Hazard, r *run.Result) consequence.Level {
	if h.Type == upgrade.Orphaned && r != nil {
		return consequence.OfLeftover(r, h.Object)
	}
	return max(consequence.Estimate(string(h.Type), h.Rank), consequence.Drift)
}

// upgradeCommand returns the command that repeats the upgrades.
func (u *upgrader) upgradeCommand() string {
	args := []string{u.base.Copy.Revision.Label()}
	if dir := userfile.Relative(u.head.Subject.Operator.Dir); dir != "." {
		args = append(args, "--dir", dir)
	}
	if u.head.Options.Upgrade.Rollback {
		args = append(args, "--rollback")
	}
	return "vmreplay diff" + scenariofiles.ShellArgs(slices.Concat(args, u.head.Options.ChoiceArgs(), u.head.Options.OperatorArgs()))
}

// If at most smallChange spans of changed lines ran, a span anywhere in the call stack of a request is a likely cause.
// In a larger change, only a span in the nearFrames innermost functions is.
const (
	smallChange = 3
	nearFrames  = 2
)

// blame returns the likely cause of a hazard as a frame of a call stack, or "". That is a changed line that ran, or
// else the line that made the request.
func (u *upgrader) blame(h *upgrade.Hazard, r *run.Result) string {
	if r == nil {
		return ""
	}
	_, added, err := u.base.Copy.ChangedLines(u.head.Scope.Context())
	if err != nil || h.Rollback { // the old code is not in the working tree
		return ""
	}
	program, ran := u.head.Subject.Code(), coverage.BlockSet{}
	ran.Add(r.Blocks)
	spans, _ := ChangedLines(program.Report(ran, nil), u.head.Subject.Module(), added)
	for i, at := range h.Callers {
		first, last := program.Extent(coverage.Position{File: at.File, Line: at.Line})
		j := slices.IndexFunc(spans, func(s FileSpan) bool { return s.File == at.File && first <= s.First && s.First <= last })
		if j >= 0 && (i < nearFrames || len(spans) <= smallChange) {
			at.Line = spans[j].First
			return at.String()
		}
	}
	switch {
	case len(spans) == 1:
		return callstack.Frame{File: spans[0].File, Line: spans[0].First}.String()
	case len(h.Callers) > 0:
		return h.Callers[0].String()
	}
	return ""
}
