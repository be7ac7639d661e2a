package triage

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/workload/upgrade"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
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
	stated := &findings.Statement{
		ID: h.ID(), Cause: rootcause.Cause{Check: string(h.Type), Why: h.Field}, Rank: h.Rank, Consequence: h.consequence(),
		Account: finding.Account{Title: h.Title, Effect: h.Effect, Conduct: h.Cause},
	}
	if h.Code != "" {
		stated.Code = rootcause.Code{{What: "the code that makes the difference", At: []string{h.Code}}}
	}
	f := findings.New(&findings.Evidence{Stated: stated, Run: h.Run, Trigger: h.Trigger, Message: strings.Join(h.Effect, "\n"), Replay: h.Command})
	_, change, _ := t.publish(about, f, upgrade.Name, func() error { return nil }) // a hazard has no file
	if change == findings.Repeated {
		return
	}
	runs := []page.Run{{Result: report.Result{Scenario: upgrade.Name, Variant: about.Variant}}}
	if h.Run != nil {
		runs = t.pageRuns(h.Run)
	}
	t.Findings.failedAsWritten(about, f, runs)
}
