package repeat

import (
	"context"
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// controlLimit is the real time that a control run may take. It keeps the result of a long suite from waiting.
const controlLimit = 20 * time.Second

// CheckTiming repeats a failed case with the other timings, and fills in FailedTest.PassesWith. The result stays a failure.
// Each control run starts at the first test, because a test may depend on those before it.
func CheckTiming(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult) {
	if c.Args.GinkgoProcess() != nil { // the ginkgo command would take the reports of a control run for the real ones
		return
	}
	if os.Getenv("GOMAXPROCS") == "" {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	}
	// A data race is a mistake, even if the detector misses it with another timing.
	failures := slices.DeleteFunc(slices.Clone(r.Failures), suite.FailedTest.HasDataRace)
	timings := [...]suite.Slowness{suite.SlowTest, suite.SlowController}
	var controls [len(timings)]map[wire.Test]bool
	var running sync.WaitGroup
	for i, timing := range timings {
		running.Go(func() { controls[i] = control(ctx, t, c, r, timing, failures) })
	}
	running.Wait()
	for i := range r.Failures {
		f := &r.Failures[i]
		if f.HasDataRace() {
			continue
		}
		for k, timing := range timings {
			if passes, reached := controls[k][f.Test]; passes && f.PassesWith == suite.Usual {
				f.PassesWith = timing
			} else if reached && !passes {
				f.FailsWith = append(f.FailsWith, timing)
			}
		}
	}
}

// ConfirmTiming follows CheckTiming. The failed run may have left a file with which any run passes, so it repeats the
// failures that seem sensitive to timing with the usual timing. It leaves out those that have already failed in such a run.
func ConfirmTiming(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, failedAgain []wire.Test) {
	unconfirmed := slices.DeleteFunc(slices.Clone(r.Failures), func(f suite.FailedTest) bool {
		return f.PassesWith == suite.Usual || slices.Contains(failedAgain, f.Test)
	})
	again := control(ctx, t, c, r, suite.Usual, unconfirmed)
	for i := range r.Failures {
		if f := &r.Failures[i]; again[f.Test] {
			f.PassesWith = suite.Usual
			f.PassesAgain = true
		}
	}
}

// control makes a control run with a timing, and reports for each failed test that it reaches whether that test passes now. It
// makes none if the first run has started programs.
func control(ctx context.Context, t *testing.T, c suite.Invocation, first *suite.SuiteResult, timing suite.Slowness, failures []suite.FailedTest) map[wire.Test]bool {
	if first.StartedPrograms() || len(failures) == 0 {
		return nil
	}
	c.Timing = timing
	ctx, cancel := context.WithTimeout(ctx, controlLimit)
	defer cancel()
	r, err := execute.Run(ctx, t, c.AsControl(suite.TestsOf(failures)))
	if err != nil {
		return nil
	}
	return r.ControlVerdicts()
}
