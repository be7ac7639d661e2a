package scenariofiles

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// PlanGate returns the cases of the scenarios under the given kinds of patch set. If a tree of --real has the patches, the
// cases have the variants of models, and sets holds the patch set of each case.
func (s CodeSource) PlanGate(paths, setKinds []string) (_ *Plan, sets []string, _ error) {
	all := &Selection{Variant: All, CodeSource: s}
	plan, err := all.planWithCast(paths, func(p *Plan, scenarios []*run.LoadedScenario) (err error) {
		own, _ := all.Trees.splitByTree(p.Cast, scenarios)
		variesActor := len(own) == 0 || hasPatchedModel(p)
		if !variesActor || len(s.Trees.RealChoice().Names()) == 0 {
			return all.Trees.planTreeGate(p, scenarios, setKinds)
		}
		sets, err = all.planRealGate(p, scenarios, setKinds)
		return err
	})
	return plan, sets, err
}

// hasPatchedModel reports whether a tree of --real has patches, and replaces a model.
func hasPatchedModel(p *Plan) bool {
	for _, a := range p.Cast {
		if _, err := p.Cast.Patched(a.Name); err == nil {
			return true
		}
	}
	return false
}

func (t *Trees) planTreeGate(p *Plan, scenarios []*run.LoadedScenario, setKinds []string) (err error) {
	if p.Subject, err = t.open(setKinds, scenarios, p.Cast); err != nil {
		return err
	}
	p.Cases, err = t.build(p.Subject, p.Cast, p.Subject.Sets, scenarios)
	p.noteLeftOut(scenarios)
	return err
}

// planRealGate varies the patches of one of the source trees of --real.
func (s *Selection) planRealGate(p *Plan, scenarios []*run.LoadedScenario, setKinds []string) (sets []string, _ error) {
	name := s.Trees.Dir
	s.Trees.Dir = ""
	if err := s.Trees.checkNoTreeFlags(); err != nil {
		return nil, err
	}
	all := &Plan{Cast: p.Cast}
	if err := s.addCastCases(all, scenarios, true); err != nil {
		return nil, err
	}
	varied, err := p.Cast.Patched(name)
	if err != nil {
		return nil, err
	}
	p.Subject = varied.Subject
	p.shared = true
	for _, c := range all.Cases {
		set, err := varied.SetOf(c.Scenario.Type(), c.Variant, setKinds)
		if err != nil {
			return nil, err
		}
		if set != "" {
			p.Cases, sets = append(p.Cases, c), append(sets, set)
		}
	}
	if skipped := len(all.Cases) - len(p.Cases); skipped > 0 {
		s.Trees.warn("%d of the runs: skipped, because they match none of the selected patch sets of %s", skipped, varied.Name)
	}
	if len(p.Cases) == 0 {
		return nil, fmt.Errorf("expected a scenario with the variants that the tree %s replaces, found none", varied.Name)
	}
	return sets, nil
}
