package try

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/upgrade"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// record reports a hazard as a finding. r is the run that shows it, or nil if the CRDs alone do.
func (u *upgrader) record(h *upgrade.Hazard, trigger []string, r *sim.Result) {
	about := u.faultFreeReport(upgrade.Name, u.crdFile(h.Object.Kind))
	f := &search.Finding{
		ID: h.ID(), Cause: search.Cause{Check: string(h.Type), Why: h.Field}, Rank: h.Rank, Runs: 1, Until: "0s",
		Story: trigger, Message: strings.Join(h.Effect, "\n"), Schedule: fault.Schedule{}, Why: []string{}, Code: search.Code{},
		Replay: u.upgradeCommand(), Account: finding.Account{Title: h.Title, Effect: h.Effect, Conduct: h.Cause},
	}
	runs := []page.Run{{Result: report.Result{Scenario: upgrade.Name, Variant: about.Variant}}}
	if r != nil {
		f.Until, runs = r.Story.Until.String(), u.pageRuns(r)
		if at := u.blame(h, r); at != "" {
			f.Code = search.Code{{What: "the code that makes the difference", At: []string{at}}}
		}
	}
	g, isNew := u.findings.add(about, f, member{f.ID, upgrade.Name})
	if !isNew {
		return
	}
	u.describe(about, f)
	g.finding = *f
	u.findings.failedAsWritten(about, f, runs)
	u.announce(about, f)
}

// crdFile returns the file with the CRD of a kind, or else the operator's main package.
func (s *session) crdFile(kind string) string {
	return relative(filepath.Join(s.operator.Dir, s.operator.CRDFile(kind)))
}

// upgradeCommand returns the command that repeats the upgrades.
func (u *upgrader) upgradeCommand() string {
	args := []string{u.base.copy.Revision.Label()}
	if dir := relative(u.operator.Dir); dir != "." {
		args = append(args, "--dir", dir)
	}
	if u.Upgrade.Rollback {
		args = append(args, "--rollback")
	}
	return "vmreplay diff" + plan.ShellArgs(slices.Concat(args, u.choiceArgs(), u.operatorArgs()))
}

// A change with at most smallChange spans of lines that ran is likely to be the cause wherever they are. Of a larger
// one, only those in the nearFrames innermost functions of the request are.
const (
	smallChange = 3
	nearFrames  = 2
)

// blame returns the source position of a hazard, as in a call stack: a changed line that ran, or else the request. It
// may be "".
func (u *upgrader) blame(h *upgrade.Hazard, r *sim.Result) string {
	_, added, err := u.base.copy.ChangedLines(u.ctx)
	if err != nil || h.Rollback { // the old code is not in the working tree
		return ""
	}
	program, ran := u.sourceCode(), coverage.Set{}
	ran.Add(r.Blocks)
	spans, _ := changedLines(program.Report(ran, nil), u.module(), added)
	for i, caller := range h.Callers {
		at, function := positionOf(caller)
		first, last := program.Extent(at)
		j := slices.IndexFunc(spans, func(s fileSpan) bool { return s.file == at.File && first <= s.First && s.First <= last })
		if j >= 0 && (i < nearFrames || len(spans) <= smallChange) {
			return at.File + ":" + strconv.Itoa(spans[j].First) + " " + function
		}
	}
	switch {
	case len(spans) == 1:
		return spans[0].file + ":" + strconv.Itoa(spans[0].First)
	case len(h.Callers) > 0:
		return h.Callers[0]
	}
	return ""
}

// positionOf splits an entry of a call stack, "file:line function".
func positionOf(caller string) (at coverage.Position, function string) {
	place, function, _ := strings.Cut(caller, " ")
	file, line, _ := strings.Cut(place, ":")
	at.File = file
	at.Line, _ = strconv.Atoi(line)
	return at, function
}

// module returns the folder of the operator's Go module.
func (s *session) module() string {
	return discover.ModuleOf(filepath.Join(s.operator.Dir, s.operator.Programs[0].Dir))
}
