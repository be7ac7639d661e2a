package scenario

import "fmt"

// PlanGate returns the cases of the scenarios under the given kinds of patch set. With --real the
// cases have the variants of models, and sets holds the patch set of each case.
func (s CodeSource) PlanGate(paths, setKinds []string) (p *Plan, sets []string, err error) {
	p = &Plan{}
	if len(s.Trees.Real) > 0 {
		sets, err = s.planRealGate(p, paths, setKinds)
	} else {
		err = s.planTreeGate(p, paths, setKinds)
	}
	if err != nil {
		p.Close()
		return nil, nil, err
	}
	return p, sets, nil
}

func (s CodeSource) planTreeGate(p *Plan, paths, setKinds []string) error {
	scenarios, err := s.Load(paths)
	if err != nil {
		return err
	}
	if p.Subject, err = s.Trees.open(setKinds, scenarios); err != nil {
		return err
	}
	p.Cases, err = s.Trees.build(p.Subject, p.Subject.Sets, scenarios)
	p.noteLeftOut(scenarios)
	return err
}

// planRealGate varies the patches of one of the source trees of --real.
func (s CodeSource) planRealGate(p *Plan, paths, setKinds []string) (sets []string, _ error) {
	name := s.Trees.Dir
	s.Trees.Dir = ""
	all, err := (&Selection{Variant: All, CodeSource: s}).selectReal(paths)
	if err != nil {
		return nil, err
	}
	p.Cast = all.Cast
	varied, err := p.Cast.Patched(name)
	if err != nil {
		return nil, err
	}
	p.Subject = varied.Subject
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
	return sets, p.buildCast(&s.Trees)
}
