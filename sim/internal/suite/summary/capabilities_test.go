package summary

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestPlainRunWithoutACapability(t *testing.T) {
	startsKubectl := []wire.Remark{{Kind: wire.StartedProgram, Subject: "kubectl"}}
	for _, c := range []struct {
		missing   capability.Capability
		remarks   []wire.Remark
		suiteCode int
		isStrict  bool
		want      int
		isSuspect bool
	}{
		{missing: capability.Specs, want: 0},
		{missing: capability.Specs, isStrict: true, want: 3},
		{missing: capability.WaitLimits, suiteCode: 1, want: 1},
		{missing: capability.LeakChecks, suiteCode: 1, want: 3, isSuspect: true},
		{missing: capability.SharedSetUp, suiteCode: 1, want: 3, isSuspect: true},
		{missing: capability.Certificates, suiteCode: 1, want: 1},
		{missing: capability.Certificates, remarks: startsKubectl, suiteCode: 1, want: 3, isSuspect: true},
	} {
		result := suite.SuiteResult{ExitCode: c.suiteCode, Counts: suite.Totals{Passed: 1}, Remarks: c.remarks, Missing: capability.MissingSet{c.missing}}
		run := session.SuiteRecord{BinaryStart: session.BinaryStart{Package: "./till", Args: suite.Args{"-ginkgo.focus=rings"}}, SuiteResult: result, HasEnded: true}
		s := PlainSummary{Records: &session.SessionRecords{Runs: []session.SuiteRecord{run, run}}}
		s.Verdict = judge.Plain(judge.FinishedCommand{Records: s.Records, ExitCode: c.suiteCode, Strict: c.isStrict})
		var out strings.Builder
		s.Print(&out)
		code := s.Verdict.Code().Int()
		text := strings.Join(strings.Fields(out.String()), " ")
		mentions := strings.Count(text, "the capability "+string(c.missing))
		if code != c.want || mentions != 1 || strings.Contains(text, "may come from vmreplay") != c.isSuspect {
			t.Errorf("%+v: got exit code %d and %s", c, code, text)
		}
	}
}
