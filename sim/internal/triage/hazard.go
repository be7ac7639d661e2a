package triage

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/workload/upgrade"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Hazard is a harm that an upgrade of the operator does.
type Hazard struct {
	*upgrade.Hazard
	// Trigger describes the upgrade, one step per line.
	Trigger []string
	// Run shows the hazard. It is nil if a comparison of the CRDs alone does.
	Run *simrun.Result
	// Code is the source position that makes the difference, or "".
	Code string
	// Command repeats the upgrade.
	Command string
}

// ReportHazard records a hazard. It saves no scenario, because a replay needs the old revision too.
func (t *Triage) ReportHazard(h *Hazard) {
	about := t.FaultFreeReport(upgrade.Name, t.Subject.CRDFile(h.Object.Kind))
	f := &faults.Finding{
		ID: h.ID(), Cause: faults.Cause{Check: string(h.Type), Why: h.Field}, Rank: h.Rank, Consequence: h.consequence(), Runs: 1, Until: "0s",
		Story: h.Trigger, Message: strings.Join(h.Effect, "\n"), Schedule: fault.Schedule{}, Why: []string{}, Code: faults.Code{},
		Replay: h.Command, Account: finding.Account{Title: h.Title, Effect: h.Effect, Conduct: h.Cause},
	}
	runs := []page.Run{{Result: report.Result{Scenario: upgrade.Name, Variant: about.Variant}}}
	if h.Run != nil {
		f.Until, runs = h.Run.Story.Until.String(), t.pageRuns(h.Run)
	}
	if h.Code != "" {
		f.Code = faults.Code{{What: "the code that makes the difference", At: []string{h.Code}}}
	}
	g, isNew := t.Findings.add(about, f, member{f.ID, upgrade.Name})
	if !isNew {
		return
	}
	t.describe(about, f)
	g.finding = *f
	t.Findings.failedAsWritten(about, f, runs)
	t.announce(about, f)
}
