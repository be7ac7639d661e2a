package specs

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A batch is some specs that run together, once for each side and attempt.
type batch struct {
	catalog *catalog
	specs   []*spec
	plan    suite.FaultPlan
	runs    map[attempt]*run
}

type attempt struct {
	side   coverage.Side
	number uint64
}

// A run is one execution of a test binary.
type run struct {
	*suite.SuiteResult
	output suite.Tail
	// traces holds the comparable form of each cluster's trace.
	traces map[*engine.Trace]*engine.Trace
}

// partsOf returns the run of a spec, followed by those of its subtests or namesakes.
func (r *run) partsOf(s *spec) []*suite.TestRun {
	return slices.DeleteFunc(slices.Clone(r.Tests), func(one *suite.TestRun) bool { return one.Name != s.name && !slices.Contains(one.Parents, s.name) })
}

// newBatch adds what the specs need, apart from specs that fail, after which Ginkgo would skip the rest of their container.
func (c *catalog) newBatch(specs []*spec) *batch {
	b := &batch{catalog: c, runs: map[attempt]*run{}, plan: suite.FaultPlan{KeepsPassed: true, KeepsTrace: true, KeepsPanics: true, FailsAny: true, AwaitsRetries: true, MaxOperations: 10 * budget}}
	for _, s := range c.specs {
		isNeeded := s.state(coverage.Head) != wire.Failed && slices.ContainsFunc(specs, func(later *spec) bool {
			return slices.Contains(later.needs, s) && (later.isWidened || s.state(coverage.Base) != wire.Failed)
		})
		if slices.Contains(specs, s) {
			b.specs = append(b.specs, s)
		} else if !isNeeded {
			continue
		}
		if s.isSpec {
			b.plan.Tests = append(b.plan.Tests, c.runners[0], s.name)
		} else {
			b.plan.Tests = append(b.plan.Tests, s.name+wire.WithSubtests)
		}
	}
	if len(c.Suites) == 0 && !slices.ContainsFunc(specs, func(s *spec) bool { return s.edit != unedited && !s.isWidened }) {
		b.plan.Enough, b.plan.MaxOperations = budget/4, budget
	}
	return b
}

// narrow returns a batch with only some of the specs, if that saves much and they end as they did among the others. Otherwise
// it returns b, whose further runs end after the last of those specs.
func (b *batch) narrow(t *loop.T, specs []*spec) *batch {
	head, smaller := b.runs[attempt{side: coverage.Head}], b.catalog.newBatch(specs)
	steps, until := 0, ""
	for _, one := range head.Tests {
		top, _, _ := strings.Cut(one.Name, "/")
		if slices.Contains(smaller.plan.Tests, one.Name) || slices.Contains(smaller.plan.Tests, top+wire.WithSubtests) {
			steps += len(one.Operations)
		}
		for _, s := range specs { // of a Go test that Plan.Enough has cut short, the last subtest
			if one.Name == s.name || top == s.name && s.state(coverage.Head) == wire.Running {
				until = one.Name
			}
		}
	}
	b.plan.Enough, b.plan.Until, smaller.plan.Enough, smaller.plan.Until = 0, until, 0, until
	if 2*loop.CostOf(loop.SpecsStart, steps) > head.Operations {
		return b
	}
	again := smaller.run(t, coverage.Head, 0)
	if again == nil || slices.ContainsFunc(specs, func(s *spec) bool {
		return !slices.EqualFunc(again.partsOf(s), head.partsOf(s), func(x, y *suite.TestRun) bool {
			return stateOf(x) == stateOf(y) && b.catalog.code.MayReach(x.Blocks) == b.catalog.code.MayReach(y.Blocks)
		})
	}) {
		return b
	}
	return smaller
}

// run returns nil if the command has stopped. A later attempt is always wanted for both sides, but tasks execute one at a time,
// so the first that asks makes both runs side by side.
func (b *batch) run(t *loop.T, side coverage.Side, number uint64) *run {
	if b.runs[attempt{side, number}] == nil {
		sides := coverage.Sides[:]
		if number == 0 {
			sides = []coverage.Side{side}
		}
		var cases []suite.Invocation
		for _, one := range sides {
			plan := b.plan
			c := b.catalog.builder.suites[one].Case(b.catalog.Seed+number, &plan)
			if number >= behaviour.Attempts { // a slow test gives the operator the time to win every race against it
				c.Timing = suite.SlowTest
			}
			cases = append(cases, c)
		}
		for i, r := range b.catalog.simulate(t, cases...) {
			b.runs[attempt{sides[i], number}] = r
		}
	}
	return b.runs[attempt{side, number}]
}

// simulate makes some runs, and counts their cost. An interrupted run is nil.
func (c *comparison) simulate(t *loop.T, cases ...suite.Invocation) []*run {
	runs, errs := make([]*run, len(cases)), make([]error, len(cases))
	var running sync.WaitGroup
	for i, one := range cases {
		runs[i] = &run{}
		one.Stderr = &runs[i].output
		if running.Go(func() { runs[i].SuiteResult, errs[i] = c.runConfined(t.Context(), one) }); c.Jobs < 2 {
			running.Wait()
		}
	}
	running.Wait()
	for i, r := range runs {
		if !t.Check(errs[i]) || r.Ending == suite.Interrupted {
			runs[i] = nil
			t.Stop()
		} else if r.Operations > 0 {
			c.spent += loop.CostOf(loop.SpecsStart, r.Operations)
		}
	}
	return runs
}

// runConfined is the suite.CaseRunner of all runs. They share their decoded CRDs.
func (c *comparison) runConfined(ctx context.Context, one suite.Invocation) (*suite.SuiteResult, error) {
	ctx, cancel := c.inTime(ctx)
	defer cancel()
	plan := *one.Plan
	plan.Confined, plan.Folder, one.Plan = true, c.sandbox.Dir, &plan
	return execute.Simulate(c.T)(ctx, one)
}
