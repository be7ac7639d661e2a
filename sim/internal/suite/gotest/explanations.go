package gotest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

const (
	// maxExplained is how many failures of a run are explained.
	maxExplained = 3
	// screenLines is how many lines the explanations may have together. The first is printed in any case.
	screenLines = 30
	// recordingLimit is the real time that the recorded repetition may take. A suite that has taken longer than longSuite
	// might not reach its failures in that time, and repeats only their neighbours.
	recordingLimit = time.Minute
	longSuite      = 30 * time.Second
)

// An explainedFailure is what the recorded repetition of a run shows about a failed test.
type explainedFailure struct {
	Test wire.Test
	// State is that of the test in the repetition. It is empty if the test has not begun.
	State wire.TestState
	// OnlyNeighbours is as in repeat.Record.
	OnlyNeighbours bool
	// Report is nil unless the test has failed again, and has used a cluster.
	Report *explain.FailureReport
}

// examineFailures makes the control runs and the recorded repetition at the same time, so that the user waits only for the
// slowest. It adds the verdicts of the control runs to r. took is the real time of the first run.
func examineFailures(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, took time.Duration) []explainedFailure {
	first := *r
	first.Failures = slices.Clone(r.Failures) // CheckTiming writes to those of r
	var controls sync.WaitGroup
	controls.Go(func() { repeat.CheckTiming(ctx, t, c, r) })
	all := explainFailures(ctx, t, c, &first, took)
	controls.Wait()
	repeat.ConfirmTiming(ctx, t, c, r, failedAgain(all))
	return all
}

// failedAgain returns the tests that have failed in a repetition of the whole run. In a part of the suite, a test may fail
// for lack of an earlier one.
func failedAgain(all []explainedFailure) (tests []wire.Test) {
	for _, e := range all {
		if e.State == wire.Failed && !e.OnlyNeighbours {
			tests = append(tests, e.Test)
		}
	}
	return tests
}

// explainFailures repeats a run with recording, which would slow a passing run down.
func explainFailures(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, took time.Duration) (all []explainedFailure) {
	var failures []suite.FailedTest
	for _, f := range r.Failures {
		isListed := slices.ContainsFunc(failures, func(other suite.FailedTest) bool { return other.Test == f.Test })
		if len(failures) < maxExplained && !isListed && f.Kind != wire.SuiteNode && !f.HasDataRace() {
			failures = append(failures, f)
		}
	}
	if len(failures) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordingLimit)
	defer cancel()
	isLong := took > longSuite
	recorded, err := repeat.Record(ctx, t, c, r, failures, isLong)
	if err != nil { // the verdict stands, and the summary says that the tests were not reached
		recorded = &suite.SuiteResult{}
	}
	for _, f := range failures {
		e := explainedFailure{Test: f.Test, OnlyNeighbours: isLong}
		for _, test := range recorded.Tests {
			if test.Test != f.Test {
				continue
			}
			e.State = test.State
			if test.Failure != nil {
				e.State = wire.Failed
				e.Report = explain.Failure(recorded, test)
				break
			}
		}
		all = append(all, e)
	}
	return all
}

// explained returns what is known about a failure. The result is the zero value if the failure was not repeated.
func (r *binaryRun) explained(f suite.FailedTest) explainedFailure {
	for _, e := range r.Explanations {
		if e.Test == f.Test {
			return e
		}
	}
	return explainedFailure{}
}

// explanation returns a headline and indented lines that say why a test has failed, or nil.
func (r *binaryRun) explanation(f suite.FailedTest, workDir string) []string {
	e := r.explained(f)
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
func (s *summary) explanations() (lines []string) {
	var seen []string
	shown := 0
	for _, r := range s.runs {
		for _, f := range r.Failures {
			name := r.Package + " " + describeTest(f.Test, s.workDir)
			if slices.Contains(seen, name) { // -count and gotestsum repeat a test
				continue
			}
			seen = append(seen, name)
			text := r.explanation(f, s.workDir)
			if len(text) == 0 || shown > 0 && len(lines)+len(text) > screenLines {
				continue
			}
			text[0] = r.Package + ": " + text[0]
			lines = append(lines, text...)
			shown++
		}
	}
	endsInATest := slices.ContainsFunc(s.runs, func(r binaryRun) bool { return r.HasVerdict() && len(r.Unfinished) > 0 })
	if s.interrupted || len(seen) == 0 && !endsInATest {
		return lines
	}
	command := "vmreplay show " + s.trace()
	if len(seen) <= 1 {
		return append(lines, "to see each step of the failed test: "+command)
	}
	return append(lines, fmt.Sprintf("%d tests have failed; to see each step of the first (--test NAME chooses another): %s", len(seen), command))
}

// mayFailForRejection reports whether a test may have failed for a rejection that depends on the version of Kubernetes.
func (r *binaryRun) mayFailForRejection(f suite.FailedTest) bool {
	report := r.explained(f).Report
	return suite.Subjects(f.Remarks, wire.Rejected) != nil && (report == nil || report.HasInvalidObject())
}

// mayFailForPauses reports whether the run may have failed for the pauses of a controller that loops.
func (r *binaryRun) mayFailForPauses() bool {
	if r.Ending != suite.Finished {
		return len(r.Loops) > 0
	}
	isPaused := func(k explain.KeyOutcome) bool {
		return slices.ContainsFunc(r.Loops, func(l wire.HotKey) bool { return l.Queue == k.Queue })
	}
	return slices.ContainsFunc(r.Explanations, func(e explainedFailure) bool {
		return e.Report != nil && slices.ContainsFunc(e.Report.Keys, isPaused)
	})
}
