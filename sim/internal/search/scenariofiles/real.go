package scenariofiles

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
)

// realTrees returns the trees of the project that --real names.
func (t *Trees) realTrees() ([]project.Tree, error) {
	wanted := t.RealChoice().Names()
	if len(wanted) == 0 {
		return nil, nil
	}
	p, err := t.project()
	if err != nil {
		return nil, err
	}
	var chosen []project.Tree
	names := []string{All}
	for _, c := range p.Trees {
		if c.Plays == "" {
			if slices.Contains(wanted, All) {
				t.warn("%s: the tree %s does not run: it has no \"plays\" key that names the model or fake it replaces", c.Pos, c.Name)
			}
			continue
		}
		names = append(names, c.Name)
		if slices.Contains(wanted, All) || slices.Contains(wanted, c.Name) {
			c.Tree.Dir = t.revised(c.Tree.Dir)
			chosen = append(chosen, t.asActor(c))
		}
	}
	for _, name := range wanted {
		if role := operator.NeighbourProfile(name); role != nil && !slices.Contains(names, name) {
			return nil, fmt.Errorf("--real %s: expected the folder of a checkout of %s, found none: write --real %[1]s=DIR", name, role.Product)
		}
		if strings.Contains(name, "/") && !slices.Contains(names, name) {
			return nil, fmt.Errorf("--real %s: expected NAME=DIR, found only a folder: put the product's name and = before it", name)
		}
	}
	if len(names) == 1 {
		return nil, errors.New("expected a tree with a \"plays\" key in " + project.Name + " or --trees FILE, found none: see vmreplay compare --help")
	}
	for _, name := range wanted {
		if !slices.Contains(names, name) {
			return nil, UnknownValue("--real", "tree", name, names)
		}
	}
	return chosen, nil
}

// asActor returns a tree of --real with the flags that apply to every tree.
func (t *Trees) asActor(c project.Tree) project.Tree {
	c.Isolate = c.Isolate || t.Isolate
	c.PlainGo = c.PlainGo || t.PlainGo
	c.Progress = t.Progress
	c.Debug = t.Debug
	c.Isolation = t.Isolation
	if t.Context != nil {
		c.Tree.Context = stop.WithoutDeadline(t.Context)
	}
	return c
}

const namesOwnTrees = "skipped, because the scenario names its own trees"

// addCastCases adds the cases of scenarios that need no tree under test. It warns about skipped cases, and about controllers
// that remain models. Unless onlyReal is set, a scenario that uses no real program runs as it is.
func (s *Selection) addCastCases(p *Plan, scenarios []*run.LoadedScenario, onlyReal bool) error {
	if err := s.validateBeside(p, scenarios); err != nil {
		return err
	}
	warnings := map[string]int{} // number of runs, by warning
	for _, sc := range scenarios {
		if sc.Type() == run.TypeTree && !s.Trees.RealChoice().isNeighbour(sc.Tree()) {
			warnings[namesOwnTrees]++
			continue
		}
		hasTree := slices.ContainsFunc(sc.Controllers, func(c scenario.Controller) bool { return c.Type == run.TypeTree })
		if !onlyReal && !hasTree {
			p.Cases = append(p.Cases, s.modelCases(sc)...)
			continue
		}
		for _, c := range s.castCases(sc) {
			warning, ok := c.RunsOn(p.Cast)
			warnings[warning]++
			if !ok {
				continue
			}
			if err := p.Cast.Serves(sc.Controllers, c.Variant); err != nil {
				return err
			}
			c.OnlyCast = true
			c.Flags = ShellArgs(s.crdArgs()) + s.Trees.Flags()
			p.Cases = append(p.Cases, c)
		}
	}
	delete(warnings, "")
	for _, warning := range slices.Sorted(maps.Keys(warnings)) {
		s.Trees.warn("%d of the runs: %s", warnings[warning], warning)
	}
	if len(p.Cases) == 0 && len(warnings) == 0 && len(s.Trees.RealChoice().Names()) == 0 {
		return fmt.Errorf("--variant: expected a variant that the scenarios have, found %s: a real neighbour that replaces a model has only %s", s.Variant, checkout.None)
	}
	if len(p.Cases) == 0 {
		return errors.New("expected a run that uses one of the trees, found none: all were skipped")
	}
	for _, a := range p.Cast {
		if !slices.ContainsFunc(p.Cases, func(c PlannedRun) bool { return slices.Contains(c.Actors(p.Cast), a) }) {
			s.Trees.warn("the tree %s is not used by these scenarios", a.Name)
		}
	}
	return nil
}

// validateBeside checks the variant and the trees for the scenarios that need no tree under test. If the plan has such a tree,
// the variant may be one of its patch sets.
func (s *Selection) validateBeside(p *Plan, scenarios []*run.LoadedScenario) error {
	if len(s.Trees.RealChoice().Names()) == 0 {
		if err := s.Trees.CheckNames(scenarios); err != nil {
			return err
		}
	}
	if p.Subject != nil {
		return nil
	}
	return s.validateFor(scenarios)
}

// castCases is modelCases, also for a scenario whose varied controller is a real neighbour.
func (s *Selection) castCases(sc *run.LoadedScenario) []PlannedRun {
	if sc.Type() != run.TypeTree {
		return s.modelCases(sc)
	}
	if !slices.Contains([]string{"", All, checkout.None}, s.Variant) {
		return nil
	}
	return []PlannedRun{{Scenario: sc, Variant: checkout.None}}
}

// Variants returns the variants of a case's scenario. A real neighbour has no patches, and so has one variant.
func (c *PlannedRun) Variants() []string {
	if c.Scenario.Type() == run.TypeTree {
		return []string{checkout.None}
	}
	return c.Scenario.Variants()
}

// RunsOn reports whether the source trees of --real can run the case. The warning, if any, is for
// the user.
func (c *PlannedRun) RunsOn(cast checkout.Cast) (warning string, ok bool) {
	for _, process := range c.Scenario.Controllers {
		actor, _ := cast.Of(process, c.Variant)
		switch {
		case actor != nil:
			ok = true
		case process.Type == run.TypeTree:
			return namesOwnTrees, false
		case cast.Variants(process.Type) != nil && process.Variant == "":
			return fmt.Sprintf("skipped, because no tree replaces their variant of %s; the trees' \"as\" keys name %s", process.Type, strings.Join(cast.Variants(process.Type), ", ")), false
		case cast.Variants(process.Type) != nil:
			warning = fmt.Sprintf("%s stays a model, because no tree replaces its variant %s", process.Name, process.Variant)
		}
	}
	if !ok {
		return "skipped, because they use none of the trees", false
	}
	return warning, true
}

// Actors returns the source trees of --real that run in the case.
func (c *PlannedRun) Actors(cast checkout.Cast) (all []*checkout.Actor) {
	for _, process := range c.Scenario.Controllers {
		if a, _ := cast.Of(process, c.Variant); a != nil && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	return all
}
