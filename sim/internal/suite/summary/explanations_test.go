package summary

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

func TestExplanationsFitOnAScreen(t *testing.T) {
	var r session.SuiteRecord
	for i := range 3 {
		test := wire.Test{Kind: wire.GoTest, Name: fmt.Sprint("Test", i)}
		report := &explain.FailureReport{Refused: make([]explain.APIAccess, screenLines/2)}
		r.Failures = append(r.Failures, suite.FailedTest{Test: test})
		r.Explanations = append(r.Explanations, repeat.ExplainedFailure{Test: test, State: wire.Failed, Report: report})
	}
	s := &PlainSummary{Records: &session.SessionRecords{Runs: []session.SuiteRecord{r}}}
	text := strings.Join(s.explanations(), "\n")
	if !strings.Contains(text, "Test0") || strings.Contains(text, "Test1") || !strings.HasSuffix(text, "vmreplay show "+s.trace()) {
		t.Errorf("expected the first explanation and the command for the others, found\n%s", text)
	}
}

func TestACrashNamesTheCommandForItsSteps(t *testing.T) {
	crash := suite.SuiteResult{Ending: suite.Crashed, Unfinished: []wire.Test{{Name: "TestOne"}}}
	s := &PlainSummary{Records: &session.SessionRecords{Runs: []session.SuiteRecord{{SuiteResult: crash}}}}
	if lines := s.explanations(); len(lines) != 1 || !strings.HasSuffix(lines[0], "vmreplay show "+s.trace()) {
		t.Errorf("expected only the command, found %q", lines)
	}
}
