package replay

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

// Compare runs each selected scenario twice, with the models and with the real programs that
// replace them. The verdict is Failed if different checks fail in the two runs.
func (r *PlanRunner) Compare(s *scenario.Selection, paths []string) ([]report.Pair, Verdict, error) {
	p, err := s.PlanReal(paths)
	if err != nil {
		return nil, Failed, err
	}
	defer p.Close()
	models, err := s.Load(paths)
	if err != nil {
		return nil, Failed, err
	}
	var cases []scenario.PlannedRun
	for _, c := range p.Cases {
		i := slices.IndexFunc(models, func(sc *run.Story) bool { return sc.Pos == c.Scenario.Pos })
		c.Cast = "" // the table names the trees
		cases = append(cases, scenario.PlannedRun{Scenario: models[i], Variant: c.Variant, Flags: s.ModelFlags()}, c)
	}
	results := page.Results(r.Run(cases))
	pairs := make([]report.Pair, len(p.Cases))
	for i := range pairs {
		pairs[i].Model, pairs[i].Real = results[2*i], results[2*i+1]
		for _, actor := range p.Cases[i].Actors(p.Cast) {
			pairs[i].Trees = append(pairs[i].Trees, actor.Name)
		}
	}
	return pairs, verdict(results, !slices.ContainsFunc(pairs, report.Pair.Parts)), nil
}
