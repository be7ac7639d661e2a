package replay

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Compare runs each selected scenario twice, with the models and with the real programs that
// replace them. A scenario fails in the record if different checks fail in the two runs.
func (r *PlanRunner) Compare(s *scenariofiles.Selection, paths []string) ([]report.Pair, *verdict.Record, error) {
	p, err := s.PlanReal(paths)
	if err != nil {
		return nil, nil, err
	}
	defer p.Close()
	models, err := s.WithoutReal().Load(paths)
	if err != nil {
		return nil, nil, err
	}
	var cases []scenariofiles.PlannedRun
	for _, c := range p.Cases {
		i := slices.IndexFunc(models, func(sc *run.LoadedScenario) bool { return sc.Pos.File == c.Scenario.Pos.File })
		c.Cast = "" // the table names the trees
		cases = append(cases, scenariofiles.PlannedRun{Scenario: models[i], Variant: c.Variant, Flags: s.ModelFlags()}, c)
	}
	record := Plan(p.Cases)
	results := page.Results(r.runEach(context.Background(), cases))
	pairs := make([]report.Pair, len(p.Cases))
	for i := range pairs {
		pairs[i].Model, pairs[i].Real = results[2*i], results[2*i+1]
		for _, actor := range p.Cases[i].Actors(p.Cast) {
			pairs[i].Trees = append(pairs[i].Trees, actor.Name)
		}
		record.Set(PlannedItem(p.Cases[i].Scenario, p.Cases[i].Variant), agreementOf(pairs[i]), "")
	}
	return pairs, record, nil
}

func agreementOf(p report.Pair) verdict.ItemResult {
	switch {
	case isUnreliable(p.Model) || isUnreliable(p.Real):
		return verdict.Unreliable
	case p.Parts():
		return verdict.Failed
	}
	return verdict.Passed
}
