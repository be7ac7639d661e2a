package simulator

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Review says which checks and stubs a run has exercised: see checklint.Analysis.Review.
func Review(r *run.Result, authorship checklint.Authorship) checklint.Review {
	return compiledOf(r.Scenario).sim.lint.Review(r, authorship)
}

// CheckExpressions returns the parts of the scenarios' expressions that the schemas rule out, as scenario.Errors. A scenario
// with such a part loads, because the schemas of another revision may allow it, but each of its runs fails.
func CheckExpressions(scenarios ...*run.LoadedScenario) error {
	var problems scenario.Errors
	for _, s := range scenarios {
		if slices.ContainsFunc(s.Timeline, appliesCRD) { // only a run has the new schema
			continue
		}
		for _, mistake := range compiledOf(s).sim.lint.Mistakes(s.Scenario, &engine.Trace{}) {
			problems = append(problems, &scenario.Error{Pos: mistake.Pos, Message: mistake.Message})
		}
	}
	return problems.OrNil()
}

func appliesCRD(e scenario.Event) bool {
	apply, ok := e.Do.(*event.Apply)
	return ok && apply.Object.Kind == "CustomResourceDefinition"
}
