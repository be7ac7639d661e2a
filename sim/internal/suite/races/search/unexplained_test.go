package search

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// searchUntilFailure returns the report of a search whose time ends during its first failing round. Each later run takes some time.
func searchUntilFailure(t *testing.T, perRun time.Duration) (r *races.SuiteReport) {
	m := newModel(t, modelSpec{"spec", swallowingController})
	synctest.Test(t, func(t *testing.T) {
		const limit = time.Minute
		ctx, release := stop.WithOvertime(t.Context(), limit)
		defer release()
		began := time.Now()
		reports, err := Run(ctx, []*suite.BuiltSuite{m.BuiltSuite}, Options{Jobs: 1, Run: func(abort context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
			result, err := m.run(abort, c)
			var takes time.Duration
			if ctx.Err() != nil {
				takes = perRun
			} else if result.ExitCode != 0 {
				takes = limit + time.Second
			}
			select {
			case <-time.After(takes):
				return result, err
			case <-abort.Done():
				return &suite.SuiteResult{Ending: suite.Interrupted}, nil
			}
		}})
		if took := time.Since(began); err != nil || took > limit+stop.Overtime(limit)+stop.Grace(limit+stop.Overtime(limit)) {
			t.Errorf("the search has taken %v, with the error %v", took, err)
		}
		r = reports[0]
	})
	return r
}

func TestAFailureGetsABoundedTimeForItsAnalysis(t *testing.T) {
	if r := searchUntilFailure(t, time.Second); len(r.Races) != 1 || r.Races[0].Class != races.ControllerBug || r.Races[0].IsUnfinished {
		t.Errorf("want the analysis to finish after the time limit, got %+v", r)
	}
	if r := searchUntilFailure(t, time.Hour); len(r.Unsettled) != 1 || len(r.Races)+len(r.Excused) > 0 {
		t.Errorf("want an unsettled failure, got %+v", r)
	}
}

func TestAFailureOutsideTheTestsLeavesNoVerdict(t *testing.T) {
	for want, end := range map[string]suite.SuiteResult{
		"fails outside the tests":                   {ExitCode: 1},
		"the code at manager.go:7 ends the process": {ExitCode: 1, Ending: suite.Exited, Places: []string{"manager.go:7"}},
	} {
		m := newModel(t, modelSpec{"spec", soundSpec})
		r := m.search(Options{Budget: ampleBudget, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
			result, err := m.run(ctx, c)
			if slices.ContainsFunc(result.Tests[0].Faults, suite.IsError) {
				result.ExitCode = end.ExitCode
				result.Ending = end.Ending
				result.Places = end.Places
				fmt.Fprintln(c.Stdout, "\x1b[1ma worker is left\x1b[0m")
			}
			return result, err
		}})
		if !strings.Contains(r.NoVerdict, want) {
			t.Errorf("want no verdict because of %q, got %q", want, r.NoVerdict)
		}
		if len(r.OutsideTests) != 1 {
			t.Fatalf("want one failure outside the tests, got %+v", r.OutsideTests)
		}
		racestest.ExpectEqual(t, "message", r.OutsideTests[0].Failure.Message, "the test binary ends with exit code 1:\na worker is left")
		racestest.ExpectEqual(t, "its race has the fault", r.OutsideTests[0].Race.Schedule.HasErrors(), true)
	}
}

func TestAFailedCleanUpIsExcusedOnlyAfterAFailedTest(t *testing.T) {
	for _, c := range []struct {
		spec      modelSpec
		isExcused bool
	}{
		{modelSpec{"sound", soundSpec}, false},
		{modelSpec{"fails", swallowingController}, true},
	} {
		m := newModel(t, c.spec)
		r := m.search(Options{Budget: ampleBudget, Run: func(ctx context.Context, run suite.Invocation) (*suite.SuiteResult, error) {
			result, err := m.run(ctx, run)
			spec := result.Tests[0]
			if slices.ContainsFunc(spec.Faults, suite.IsError) && c.isExcused == (spec.Failure != nil) {
				failure := &wire.FailedAssertion{Place: wire.StackLine{File: "suite_test.go", Line: 9}}
				result.Tests = append(result.Tests, &suite.TestRun{Test: wire.Test{Kind: wire.SuiteNode, Name: "AfterSuite"}, State: wire.Failed, Failure: failure})
				result.ExitCode = 1
			}
			return result, err
		}})
		racestest.ExpectEqual(t, c.spec.name+": is excused", slices.Contains(testsOf(r.Excused), "AfterSuite"), c.isExcused)
		racestest.ExpectEqual(t, c.spec.name+": has no verdict", strings.Contains(r.NoVerdict, `"AfterSuite" fails at suite_test.go:9`), !c.isExcused)
	}
}

func TestAStuckControlRunExcusesNothing(t *testing.T) {
	m := newModel(t, modelSpec{"spec", swallowingController})
	r := m.search(Options{Budget: ampleBudget, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		isControlRun := c.Plan.Until != "" && !slices.ContainsFunc(c.Plan.Faults["spec"], suite.IsError)
		if isControlRun {
			return &suite.SuiteResult{Ending: suite.Abandoned}, nil
		}
		return m.run(ctx, c)
	}})
	racestest.ExpectEqual(t, "excuses", len(r.Excused), 0)
	racestest.ExpectEqual(t, "has no verdict", strings.Contains(r.NoVerdict, "got stuck"), true)
}

func TestWhatTheSimulationRefusesIsNoFailureOfATest(t *testing.T) {
	m := newModel(t, modelSpec{"sound", soundSpec}, modelSpec{"fails", brokenSpec}, modelSpec{"skips", func(p *play) { p.State = wire.Skipped }})
	r := m.search(Options{Budget: 2, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		result, err := m.run(ctx, c)
		for _, test := range result.Tests {
			if test.State != wire.Passed {
				lack := suite.TestLack{Test: test.Test, IsSkipped: test.State == wire.Skipped, Remarks: []wire.Remark{{Kind: wire.ForeignAddress, Subject: "127.0.0.9:80"}}}
				result.Lacks = append(result.Lacks, lack)
			}
		}
		return result, err
	}})
	if len(r.Broken) != 1 || !r.Broken[0].FollowsLack || !strings.Contains(r.NoVerdict, `"skips" skips itself`) {
		t.Errorf("want no verdict for both tests, got %+v", r)
	}
}
