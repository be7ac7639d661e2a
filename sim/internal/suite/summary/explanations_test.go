package summary

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// timingSensitiveSuite returns a suite whose tests all fail with one error, and pass in a control run.
func timingSensitiveSuite(pkg string, tests int) session.SuiteRecord {
	var r session.SuiteRecord
	r.Package = pkg
	r.ExitCode = 1
	r.HasEnded = true
	r.Remarks = []wire.Remark{{Kind: wire.IgnoredFlag, Subject: "--enable-admission-plugins=" + strings.Repeat("AlwaysPullImages,", 6)}}
	for i := range tests {
		test := wire.Test{Kind: wire.GoTest, Name: fmt.Sprint("Test", i)}
		report := &explain.FailureReport{Keys: []explain.KeyOutcome{{Queue: "web", Error: "the database is down", Repeats: 3}}}
		cause := explain.CauseOf(&wire.FailedAssertion{}, report)
		r.Failures = append(r.Failures, suite.FailedTest{Test: test, PassesWith: suite.SlowTest})
		r.Explanations = append(r.Explanations, repeat.ExplainedFailure{Test: test, State: wire.Failed, Report: report, Cause: cause})
	}
	return r
}

func TestTheSuitesOfACommandShareTheirExplanation(t *testing.T) {
	runs := []session.SuiteRecord{timingSensitiveSuite("./east", 4), timingSensitiveSuite("./west", 5), timingSensitiveSuite("./west", 5)}
	s := &PlainSummary{Records: &session.SessionRecords{Runs: runs}, Width: 80}
	s.Verdict = judge.Plain(judge.FinishedCommand{Records: s.Records, ExitCode: 1})
	var out strings.Builder
	s.Print(&out)
	text := out.String()
	for _, once := range []string{`"web" keeps failing: the database is down`, "9 tests fail in ./east and ./west", "sensitive to timing", "vmreplay show " + s.trace() + "\n"} {
		if strings.Count(text, once) != 1 {
			t.Errorf("expected %q once, found\n%s", once, text)
		}
	}
	for line := range strings.SplitSeq(text, "\n") {
		if len(line) > s.Width {
			t.Errorf("expected at most %d columns, found %q", s.Width, line)
		}
	}
}

func TestASuiteThatStartsProgramsHasOneReasonForAllFailures(t *testing.T) {
	r := timingSensitiveSuite("./east", 4)
	r.Explanations = nil
	r.Failures = []suite.FailedTest{{Test: wire.Test{Name: "TestOne"}}, {Test: wire.Test{Name: "TestTwo"}}}
	r.Remarks = []wire.Remark{{Kind: wire.StartedProgram, Subject: "docker"}}
	s := &PlainSummary{Records: &session.SessionRecords{Runs: []session.SuiteRecord{r}}}
	text := strings.Join(append(s.explanations(), s.notesOnSuites()...), "\n")
	if strings.Count(text, r.WhyNotRepeated()) != 1 || strings.Contains(text, "did not reach") {
		t.Errorf("expected only the reason %q, found\n%s", r.WhyNotRepeated(), text)
	}
}

func TestACrashNamesTheCommandForItsSteps(t *testing.T) {
	crash := suite.SuiteResult{Ending: suite.Crashed, Unfinished: []wire.Test{{Name: "TestOne"}}}
	s := &PlainSummary{Records: &session.SessionRecords{Runs: []session.SuiteRecord{{SuiteResult: crash}}}}
	if lines := s.explanations(); len(lines) != 1 || !strings.HasSuffix(lines[0], "vmreplay show "+s.trace()) {
		t.Errorf("expected only the command, found %q", lines)
	}
}
