package symptom

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// isSetUp reports whether a test only prepares others, or cleans up after them: a node such as AfterSuite, or the Go test that runs Ginkgo.
func isSetUp(test *suite.TestRun) bool { return test.Kind == wire.SuiteNode || test.HasSpecs }

// ExitOutsideTests returns the failure of a process that the code under test has ended, or that has ended with an error although
// nothing in it has failed. It returns nil for any other run. output is the end of what the process has printed.
func ExitOutsideTests(r *suite.SuiteResult, m suite.Module, output string) *wire.FailedAssertion {
	hasFailure := func(test *suite.TestRun) bool { return test.Failure != nil }
	hasOtherFailure := len(r.DataRaces) > 0 || slices.ContainsFunc(r.Tests, hasFailure)
	line, isOfCode := runquery.FatalLine(r, m)
	isExplained := hasOtherFailure && !isOfCode
	if !r.HasVerdict() || r.ExitCode == 0 || isExplained {
		return nil
	}
	failure := &wire.FailedAssertion{Message: fmt.Sprintf("the test binary ends with exit code %d", r.ExitCode)}
	if output != "" {
		failure.Message += ":\n" + output
	}
	if isOfCode {
		failure.Place = line
	}
	return failure
}

// failureOutsideTests returns the failure of a run in which no test has failed, or nil.
func failureOutsideTests(r *suite.SuiteResult, m suite.Module, output string) *wire.FailedAssertion {
	failed := slices.DeleteFunc(slices.Clone(r.Tests), func(test *suite.TestRun) bool { return test.Failure == nil })
	if len(failed) == 0 {
		return ExitOutsideTests(r, m, output)
	}
	if !r.HasVerdict() || !runquery.HoldsForAll(failed, isSetUp) {
		return nil
	}
	return failed[0].Failure
}

// colour matches the escape sequences with which Ginkgo colours its output.
var colour = regexp.MustCompile(`\x1b\[[0-9;]*m`)

// SeekingOutsideFailure returns a runner in whose results the last test of the plan fails if the suite fails outside its tests.
// If the process only exits with an error, the message has the end of its output.
func SeekingOutsideFailure(run suite.CaseRunner, m suite.Module) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		last := c.Plan.Until
		var stdout, stderr suite.Tail // one for both would depend on the order in which the two pipes are read
		c.Stdout = io.MultiWriter(c.Stdout, &stdout)
		c.Stderr = io.MultiWriter(c.Stderr, &stderr)
		r, err := run(ctx, withCleanUp(c))
		if err != nil || last == "" {
			return r, err
		}
		output := strings.TrimSpace(colour.ReplaceAllString(stdout.String()+stderr.String(), ""))
		failure := failureOutsideTests(r, m, output)
		if failure == nil {
			return r, nil
		}
		test := r.Test(last)
		if test == nil { // the suite has ended before that test
			test = &suite.TestRun{Test: wire.Test{Name: last}, Start: r.Elapsed, End: r.Elapsed}
			r.Tests = append(r.Tests, test)
		}
		test.State = wire.Failed
		test.Failure = failure
		return r, nil
	}
}
