package gotest

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

func TestPlainRunWithoutACapability(t *testing.T) {
	for _, c := range []struct {
		missing   capability.Capability
		suiteCode int
		isStrict  bool
		want      int
		isSuspect bool
	}{
		{missing: capability.Specs, want: exitPassed},
		{missing: capability.Specs, isStrict: true, want: exitNoVerdict},
		{missing: capability.WaitLimits, suiteCode: 1, want: exitFailed},
		{missing: capability.LeakChecks, suiteCode: 1, want: exitFailed, isSuspect: true},
	} {
		result := suite.SuiteResult{ExitCode: c.suiteCode, Counts: suite.Totals{Passed: 1}, Missing: capability.MissingSet{c.missing}}
		run := binaryRun{Package: "./till", Args: suite.Args{"-ginkgo.focus=rings"}, SuiteResult: result}
		s := summary{options: &Options{}, runs: []binaryRun{run, run}, exitCode: c.suiteCode}
		s.options.Strict = c.isStrict
		var out strings.Builder
		code := s.print(&out)
		text := strings.Join(strings.Fields(out.String()), " ")
		mentions := strings.Count(text, "the capability "+string(c.missing))
		if code != c.want || mentions != 1 || strings.Contains(text, "may come from vmreplay") != c.isSuspect {
			t.Errorf("%+v: got exit code %d and %s", c, code, text)
		}
	}
}
