package suite

import (
	"context"
	"io"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// envtestLatency has the medians of real envtest on an idle machine, from BenchmarkEnvtestLatency in sim/conformance. A read
// takes Request. A write is answered after Request and Answer, and its watch event arrives after Request and Deliver.
//
// A real event and the response to its write arrive within 0.1 ms of each other, in either order. Here the event is first.
var envtestLatency = engine.Latency{Request: 1300 * time.Microsecond, Answer: time.Millisecond, Deliver: 950 * time.Microsecond, Call: time.Millisecond}

// thinkingTime precedes each request of a controller. It is an estimate for the work queue and the reconciler's own code,
// which take no virtual time. Without it, a controller's reaction to a write would always beat the test's next request.
const thinkingTime = 100 * time.Microsecond

// A real kube-apiserver delays each create of a custom resource whose CRD is new, so that its other replicas can learn of the
// CRD. Many suites start their manager within that delay.
const (
	newCRDAge   = 5 * time.Second
	newCRDDelay = 2 * time.Second
)

// A Slowness says who is slower than on an idle machine.
type Slowness string

// The values of Slowness.
const (
	Usual          Slowness = ""
	SlowTest       Slowness = wire.ActorTest
	SlowController Slowness = wire.ActorController
)

// slowdown is what a Slowness adds to each request and watch event of the slower side. Loaded CI machines add as much.
const slowdown = 10 * time.Millisecond

// controlLimit is the real time that a control run may take. It keeps the result of a long suite from waiting.
const controlLimit = 20 * time.Second

// CheckTiming repeats a failed case with the other timings, and fills in FailedTest.PassesWith. The result stays a failure.
// Each control run starts at the first test, because a test may depend on those before it.
func CheckTiming(ctx context.Context, t *testing.T, c Invocation, r *SuiteResult) {
	if runnerOf(c.Args) != nil { // the ginkgo command would take the reports of a control run for the real ones
		return
	}
	if os.Getenv("GOMAXPROCS") == "" {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	}
	// A data race is a mistake, even if the detector misses it with another timing.
	failures := slices.DeleteFunc(slices.Clone(r.Failures), FailedTest.HasDataRace)
	timings := [...]Slowness{SlowTest, SlowController}
	var controls [len(timings)]map[wire.Test]bool
	var running sync.WaitGroup
	for i, timing := range timings {
		running.Go(func() { controls[i] = control(ctx, t, c, timing, failures) })
	}
	running.Wait()
	for i := range r.Failures {
		f := &r.Failures[i]
		if f.HasDataRace() {
			continue
		}
		for k, timing := range timings {
			if passes, reached := controls[k][f.Test]; passes && f.PassesWith == Usual {
				f.PassesWith = timing
			} else if reached && !passes {
				f.FailsWith = append(f.FailsWith, timing)
			}
		}
	}
}

// ConfirmTiming follows CheckTiming. The failed run may have left a file with which any run passes, so it repeats the
// failures that seem sensitive to timing with the usual timing. It leaves out those that have already failed in such a run.
func ConfirmTiming(ctx context.Context, t *testing.T, c Invocation, r *SuiteResult, failedAgain []wire.Test) {
	unconfirmed := slices.DeleteFunc(slices.Clone(r.Failures), func(f FailedTest) bool {
		return f.PassesWith == Usual || slices.Contains(failedAgain, f.Test)
	})
	again := control(ctx, t, c, Usual, unconfirmed)
	for i := range r.Failures {
		if f := &r.Failures[i]; again[f.Test] {
			f.PassesWith = Usual
			f.PassesAgain = true
		}
	}
}

// control makes a control run, and reports for each failed test that it reaches whether that test passes now.
func control(ctx context.Context, t *testing.T, c Invocation, timing Slowness, failures []FailedTest) map[wire.Test]bool {
	c.Control = awaitedTests(c.Args, failures)
	if c.Control == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, controlLimit)
	defer cancel()
	c.Timing, c.Stdout, c.Stderr = timing, io.Discard, io.Discard
	r, err := Run(ctx, t, c)
	if err != nil {
		return nil
	}
	passes := map[wire.Test]bool{}
	for _, test := range r.passed {
		passes[test] = true
	}
	for _, f := range r.Failures {
		passes[f.Test] = false
	}
	return passes
}

// awaitedTests returns the Invocation.Control of a run that repeats some failures.
func awaitedTests(args Args, failures []FailedTest) (tests []wire.Test) {
	count, _ := strconv.Atoi(args.Value("test.count")) // the binary has accepted it
	for _, f := range failures {
		if !slices.Contains(tests, f.Test) {
			tests = append(tests, slices.Repeat([]wire.Test{f.Test}, max(count, 1))...)
		}
	}
	return tests
}
