package pipeline

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

func TestReportWaivers(t *testing.T) {
	var out strings.Builder
	s := &Conclusion{Stages: &campaign.Stages{
		Log:     &render.Log{OnNotice: func(n render.Notice) { out.WriteString(n.String()) }},
		Subject: &setup.OperatorUnderTest{Operator: &discover.Operator{Dir: t.TempDir()}, Project: &project.File{}},
		Triage:  &triage.Triage{Findings: &triage.Findings{}},
	}}
	s.Subject.Project.Ignore = []oracle.Waiver{{Kind: "ConfigMapp"}, {Kind: "deployment.apps"}, {Kind: "Pod*"}, {Field: "data"}}
	s.Triage.Findings.Baseline, s.Triage.Findings.Waived = []finding.Known{{ID: "0000000a"}, {ID: "0000000b"}}, map[string]bool{"0000000a": true}
	s.ReportWaivers()
	if got := out.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "did you mean ConfigMap?") || !strings.Contains(got, "0000000a is not fixed") {
		t.Errorf("got\n%s", got)
	}
}
