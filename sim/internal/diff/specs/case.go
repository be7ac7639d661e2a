package specs

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A specCase is the effect.SharedCase of one spec or subtest.
type specCase struct {
	batch *batch
	name  string
	size  int
}

// compare gives the sheet each part of a spec that reaches the change, and reports whether there is one.
func (b *batch) compare(t *loop.T, s *spec) (found bool) {
	sheet, base, head := b.catalog.sheet, b.run(t, coverage.Base, 0), b.run(t, coverage.Head, 0)
	if base == nil || head == nil {
		return false
	}
	for _, part := range head.partsOf(s) {
		other := base.Test(part.Name)
		if other == nil || !sheet.Code.MayReach(part.Blocks) || !usesCluster(part) && (part.Failure == nil) == (other.Failure == nil) {
			continue
		}
		c := specCase{batch: b, name: part.Name, size: 1 + len(part.Faults)}
		for _, o := range part.Operations {
			if o.IsWrite() && !b.catalog.byOperator(o) {
				c.size++
			}
		}
		sheet.Compare(t, c, nil, nil)
		found = true
	}
	return found
}

// Input implements effect.SharedCase.
func (c specCase) Input() effect.CaseInput {
	in := effect.CaseInput{Source: effect.Spec, Text: c.name, Size: c.size}
	for _, f := range c.batch.plan.Faults[c.name] {
		in.Faults = fmt.Sprintf("%s fails with %d", f.Point, refusal)
	}
	return in
}

// Run implements effect.SharedCase.
func (c specCase) Run(t *loop.T, side coverage.Side, attempt uint64) *behaviour.Observation {
	tests, r := c.batch.catalog, c.batch.run(t, side, attempt)
	if r == nil {
		return nil
	}
	part := r.Test(c.name)
	if part == nil || part.Failure == nil && part.State != wire.Passed || len(part.Faults) < len(c.batch.plan.Faults[c.name]) {
		return nil
	}
	made := &behaviour.Observation{
		Trace: &engine.Trace{}, Processes: []string{wire.ActorController}, Blocks: part.Blocks,
		Outcomes: []behaviour.Passing{{Name: "the " + string(part.Kind), Failed: part.Failure != nil, Message: tests.failureOf([]*suite.TestRun{part})}},
	}
	if usesCluster(part) {
		whole := *r.traceOf(clusterOf(part), tests.byOperator)
		after := func(at time.Duration) int {
			return sort.Search(len(whole.Steps), func(i int) bool { return whole.Steps[i].At > at })
		}
		whole.Steps, whole.End = whole.Steps[:after(part.End)], part.End // the run of the other side may end here
		made.Trace, made.From = &whole, after(part.Start)
	}
	return made
}

// clusterOf returns the trace of the cluster to which a test writes first.
func clusterOf(part *suite.TestRun) *engine.Trace {
	if i := slices.IndexFunc(part.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.IsWrite() }); i >= 0 {
		return part.Operations[i].Cluster
	}
	return part.Trace
}
