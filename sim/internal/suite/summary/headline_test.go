package summary

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// summaryOf returns the summary of a command that has ended with exit code 0 after some runs of one package.
func summaryOf(results ...suite.SuiteResult) *PlainSummary {
	records := new(session.SessionRecords)
	for _, r := range results {
		traced := &plainrun.TracedSuite{BuiltSuite: suite.BuiltSuite{Dir: "/m/a", Module: suite.Module{Dir: "/m"}}}
		records.Runs = append(records.Runs, session.SuiteRecord{BinaryStart: session.BinaryStart{Package: "./a"}, SuiteResult: r, HasEnded: true, Traced: traced})
	}
	return &PlainSummary{Records: records, Verdict: judge.Plain(judge.FinishedCommand{Records: records})}
}

func TestTwoSuitesWithoutRequestsHaveDifferentTraces(t *testing.T) {
	traceOf := func(module, dir string) string {
		s := summaryOf(suite.SuiteResult{})
		s.Records.Runs[0].Traced.Module.Path, s.Records.Runs[0].Traced.Dir = module, dir
		return s.TracedCommand(false).Trace
	}
	first := traceOf("one", "/m/a")
	if again := traceOf("one", "/m/a"); again != first {
		t.Errorf("expected the trace %s again, found %s", first, again)
	}
	if traceOf("one", "/m/b") == first || traceOf("other", "/m/a") == first {
		t.Errorf("expected another trace than %s for another package, and for another module", first)
	}
}

func TestTheHeadlineAndTheReportsFollowTheVerdict(t *testing.T) {
	first := wire.Test{Kind: wire.GoTest, Name: "TestFirst"}
	second := wire.Test{Kind: wire.GoTest, Name: "TestSecond"}
	both := []wire.Test{first, second}
	fails := suite.SuiteResult{ExitCode: 1, Failures: []suite.FailedTest{{Test: first}}}
	passes := suite.SuiteResult{Successes: both[:1]}
	crashes := suite.SuiteResult{Ending: suite.Crashed, ExitCode: 2, Planned: both, Begun: both[:1], Unfinished: both[:1]}
	for want, c := range map[string]struct {
		runs          []suite.SuiteResult
		code, redRows int
	}{
		"1 passed, 0 failed, 0 skipped":                                     {[]suite.SuiteResult{passes}, 0, 0},
		"0 passed, 1 failed, 0 skipped":                                     {[]suite.SuiteResult{passes, fails}, 1, 1},
		"1 passed, 0 failed, 0 skipped; 1 test passed only in a rerun":      {[]suite.SuiteResult{fails, passes}, 0, 0},
		"0 passed, 1 failed, 0 skipped, 1 never started; 1 run ended early": {[]suite.SuiteResult{crashes}, 1, 1},
	} {
		s := summaryOf(c.runs...)
		if got := s.headline(s.Records.Total()); !strings.HasSuffix(got, want) {
			t.Errorf("expected the headline to end with %q, found %q", want, got)
		}
		redRows := 0
		for _, traced := range s.TracedCommand(false).Suites {
			for _, test := range traced.Tests {
				if test.State != wire.Passed {
					redRows++
				}
			}
		}
		if code := s.Verdict.Code().Int(); code != c.code || redRows != c.redRows {
			t.Errorf("%s: expected exit code %d and %d failures in the reports, found %d and %d", want, c.code, c.redRows, code, redRows)
		}
	}
}

func TestEveryTestWithoutAVerdictIsCounted(t *testing.T) {
	r := suite.SuiteResult{Remarks: []wire.Remark{{Kind: wire.StartedProgram, Subject: "git"}}}
	for _, name := range []string{"TestA", "TestB", "TestC", "TestD", "TestE"} {
		test := wire.Test{Kind: wire.GoTest, Name: name}
		r.Successes = append(r.Successes, test)
		r.Lacks = append(r.Lacks, suite.TestLack{Test: test, HasPassed: true, Remarks: []wire.Remark{{Kind: wire.ComputingDecides}}})
	}
	s := summaryOf(r)
	if headline := s.Headline(); !strings.HasSuffix(headline, "0 skipped, 5 without a verdict") {
		t.Errorf("expected five tests without a verdict, found %q", headline)
	}
	reasons := reasonsOf(s.Verdict)
	if len(reasons) != 4 || reasons[3] != "no verdict: 2 more: TestD, TestE" {
		t.Fatalf("expected three reasons and a count of the others, found %q", reasons)
	}
	if !strings.Contains(reasons[0], "let its started programs and its computing take no time") {
		t.Errorf("expected the reason to name the programs, found %q", reasons[0])
	}
}

func TestACrashWithoutAVerdictKeepsItsReasonBesideLaterTests(t *testing.T) {
	both := []wire.Test{{Kind: wire.GoTest, Name: "TestFirst"}, {Kind: wire.GoTest, Name: "TestSecond"}}
	r := suite.SuiteResult{Ending: suite.Crashed, ExitCode: 2, Planned: both, Begun: both[:1], Unfinished: both[:1]}
	r.Lacks = []suite.TestLack{{Test: both[0], Remarks: []wire.Remark{{Kind: wire.DateDecides}}}}
	if reasons := reasonsOf(summaryOf(r).Verdict); len(reasons) != 1 || !strings.HasSuffix(reasons[0], "pass --date now") {
		t.Errorf("expected the reason of the crash with its remedy, found %q", reasons)
	}
}
