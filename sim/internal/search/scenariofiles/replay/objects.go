package replay

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/objectlog"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// ShowObjects runs one case, and writes objects to w as YAML.
func (r *PlanRunner) ShowObjects(w io.Writer, c *scenariofiles.PlannedRun, q objectlog.ObjectQuery) error {
	options := c.Options(r.Seed)
	options.Exchanges = true // for the source lines of the writes
	replayed := r.evaluate(context.Background(), c, options)
	if replayed == nil {
		return context.Canceled
	}
	result := replayed.Run
	if result.Status != run.Judged {
		return fmt.Errorf("expected a run with a verdict, found one that is %s: %s", result.Status, result.Detail)
	}
	trace, s := *result.Trace, result.Scenario.Simulator()
	for _, selector := range q.Selectors { // a pattern of kinds leaves out the hundreds of objects that every cluster has
		kind, _, _ := strings.Cut(strings.TrimSpace(selector), " ")
		for _, k := range expr.Called(kind, s.Catalog().Kinds) {
			trace.Given = append(simulator.BootstrapObjects(s.Resources(), k.Name), trace.Given...)
		}
	}
	log := objectlog.OfTrace(&trace)
	log.Events = namedEvents(result)
	return log.Print(w, q, s.Catalog().Kinds)
}

// namedEvents returns the named events of a scenario's timeline, each with the step of its first occurrence.
func namedEvents(r *run.Result) (all []objectlog.LoggedEvent) {
	steps := map[int]int{}
	for _, e := range r.Events {
		if steps[e.Index] == 0 && e.Step < len(r.Trace.Steps) {
			steps[e.Index] = e.Step + 1
		}
	}
	for i, e := range r.Scenario.Timeline {
		if e.Name != "" {
			all = append(all, objectlog.LoggedEvent{Name: e.Name, Step: steps[i]})
		}
	}
	return all
}
