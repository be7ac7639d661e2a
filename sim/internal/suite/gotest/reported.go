package gotest

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

// reportedRuns returns what the report files of a plain run list: the failures of the command, and then the simulated tests.
// replayCode is the exit code of the replay of the saved findings.
func (s *summary) reportedRuns(tests []page.Run, replayCode int) []page.Run {
	code, _ := s.verdict(s.total())
	var failures []page.Run
	if code != exitPassed {
		failures = s.failuresOutsideTests()
	}
	if replayCode != exitPassed {
		failures = append(failures, s.failedStep("saved findings", "the replay of a saved finding did not pass"))
	}
	all := slices.Concat(failures, tests)
	hasFailure := slices.ContainsFunc(all, func(r page.Run) bool { return !r.AsExpected() })
	if code == exitPassed || hasFailure {
		return all
	}
	// A report must not be green if the command fails.
	detail := fmt.Sprintf("the command ends with exit code %d, although no test has failed", code)
	return slices.Insert(all, 0, s.failedStep("vmreplay test", detail))
}

// failuresOutsideTests returns the failures that the verdict of no simulated test shows.
func (s *summary) failuresOutsideTests() (failures []page.Run) {
	total := s.total()
	if total.Broken {
		failures = append(failures, s.failedStep("build", "a package does not build, or go test rejects an argument"))
	}
	if total.FailsVet {
		failures = append(failures, s.failedStep("vet", "a suite did not run, because vet rejects it"))
	}
	if anyOrdinaryTestEndsFailed(s.invocations) {
		failures = append(failures, s.failedStep("ordinary tests", "a package outside the simulation did not pass"))
	}
	for _, r := range s.runs {
		if r.Passed() || len(r.Unfinished) > 0 {
			continue
		}
		switch {
		case r.Ending != suite.Finished:
			failures = append(failures, s.failedStep(r.Package, describeEnding(&r.SuiteResult, s.workDir)))
		case len(r.Failures) == 0:
			failures = append(failures, s.failedStep(r.Package, fmt.Sprintf("the test binary ends with exit code %d, although no test has failed", r.ExitCode)))
		}
	}
	return failures
}

func (s *summary) failedStep(name, detail string) page.Run {
	return page.Run{Result: report.Result{
		IsTest: true, Scenario: name, Path: ".", Controller: "command", Variant: fmt.Sprint("seed ", s.options.Seed),
		Verdict: report.Fail, Expected: report.Pass, Detail: detail + ": see the output of vmreplay test",
	}}
}
