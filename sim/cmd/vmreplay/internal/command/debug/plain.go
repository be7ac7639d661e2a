package debug

import (
	"context"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
)

// PrepareTest is like PrepareRace, for a test of a plain run.
func PrepareTest(ctx context.Context, o Options, test *plainrun.ChosenTest, build launch.Options) (_ *Replay, err error) {
	r, err := newReplay(o)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			r.Close()
		}
	}()
	r.release, err = launch.OpenTest(ctx, test, build)
	if err != nil {
		return nil, err
	}
	t := &raceTarget{
		name: "trace " + test.Trace, suite: &test.Suite.BuiltSuite, runner: execute.Simulate(o.T),
		invocation: test.Invocation, view: test.View,
		ifUnlike: "vmreplay test --for 1m shows whether it is flaky",
	}
	t.ifPassing = func(v *racefile.View) (raceStop, error) { return firstStop(v, t.suite) }
	normal, err := test.Repeat(ctx, t.runner)
	if err != nil {
		return nil, err
	}
	if difference := test.Difference(normal); difference != "" {
		fmt.Fprintln(build.Stderr, "warning:", difference)
	}
	return r, t.prepare(ctx, r, normal, build)
}
