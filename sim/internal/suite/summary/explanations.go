package summary

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// screenLines is how many lines the explanations may have together. The first is printed in any case.
const screenLines = 30

// explainedIn returns what is known about a failure. The result is the zero value if the failure was not repeated.
func explainedIn(r *session.SuiteRecord, f suite.FailedTest) repeat.ExplainedFailure {
	for _, e := range r.Explanations {
		if e.Test == f.Test {
			return e
		}
	}
	return repeat.ExplainedFailure{}
}

// explanation returns a headline and indented lines that say why a test has failed, or nil.
func explanation(r *session.SuiteRecord, f suite.FailedTest, workDir string) []string {
	e := explainedIn(r, f)
	name := describeTest(f.Test, workDir)
	repetition := "a recorded repetition"
	if e.OnlyNeighbours {
		repetition += " of its part of the suite"
	}
	switch {
	case e.Test != f.Test, e.State == wire.Failed && e.Report == nil:
		return nil
	case f.PassesAgain: // a note of the summary says so
		return nil
	case e.State == wire.Passed:
		return []string{fmt.Sprintf("%s is not explained, because it passes in %s", name, repetition)}
	case e.Report == nil:
		return []string{fmt.Sprintf("%s is not explained, because %s did not reach the failure: run the test alone", name, repetition)}
	}
	lines := []string{fmt.Sprintf("%s, in %s:", name, repetition)}
	for _, line := range e.Report.Lines() {
		lines = append(lines, "  "+line)
	}
	return lines
}

// explanations returns as many explanations as fit on a screen, and the command that shows more.
func (s *PlainSummary) explanations() (lines []string) {
	var seen []string
	shown := 0
	for i := range s.Records.Runs {
		r := &s.Records.Runs[i]
		for _, f := range r.Failures {
			name := r.Package + " " + describeTest(f.Test, s.WorkDir)
			if slices.Contains(seen, name) { // -count and gotestsum repeat a test
				continue
			}
			seen = append(seen, name)
			text := explanation(r, f, s.WorkDir)
			overflows := shown > 0 && len(lines)+len(text) > screenLines
			if len(text) == 0 || overflows {
				continue
			}
			text[0] = r.Package + ": " + text[0]
			lines = append(lines, text...)
			shown++
		}
	}
	endsInATest := slices.ContainsFunc(s.Records.Runs, func(r session.SuiteRecord) bool { return r.HasVerdict() && len(r.Unfinished) > 0 })
	hasSteps := len(seen) > 0 || endsInATest
	if s.Interrupted || !hasSteps {
		return lines
	}
	command := "vmreplay show " + s.trace()
	if len(seen) <= 1 {
		return append(lines, "to see each step of the failed test: "+command)
	}
	return append(lines, fmt.Sprintf("%d tests have failed; to see each step of the first (--test NAME chooses another): %s", len(seen), command))
}

// mayFailForRejection reports whether a test may have failed for a rejection that depends on the version of Kubernetes.
func mayFailForRejection(r *session.SuiteRecord, f suite.FailedTest) bool {
	report := explainedIn(r, f).Report
	mayBeInvalid := report == nil || report.HasInvalidObject()
	return suite.Subjects(f.Remarks, wire.Rejected) != nil && mayBeInvalid
}

// mayFailForPauses reports whether the run may have failed for the pauses of a controller that loops.
func mayFailForPauses(r *session.SuiteRecord) bool {
	if r.Ending != suite.Finished {
		return len(r.Loops) > 0
	}
	isPaused := func(k explain.KeyOutcome) bool {
		return slices.ContainsFunc(r.Loops, func(l wire.HotKey) bool { return l.Queue == k.Queue })
	}
	return slices.ContainsFunc(r.Explanations, func(e repeat.ExplainedFailure) bool {
		return e.Report != nil && slices.ContainsFunc(e.Report.Keys, isPaused)
	})
}
