package scenariofiles

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// PlanReal selects the cases in which a program of --real replaces a model or a fake, and builds those programs. It leaves
// out the scenarios that need the tree under test.
func (s *Selection) PlanReal(paths []string) (*Plan, error) {
	return s.planWithCast(paths, func(p *Plan, scenarios []*run.LoadedScenario) error {
		if err := s.Trees.checkNoTreeFlags(); err != nil {
			return err
		}
		return s.addCastCases(p, scenarios, true)
	})
}

// planWithCast opens the real programs, has addCases select the cases, and builds the programs that those need.
func (s *Selection) planWithCast(paths []string, addCases func(*Plan, []*run.LoadedScenario) error) (*Plan, error) {
	p := &Plan{}
	scenarios, err := s.openCast(p, paths)
	if err == nil {
		err = addCases(p, scenarios)
	}
	if err == nil {
		err = p.buildCast(&s.Trees)
	}
	if err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// addRealCases adds the cases of Plan. If --real names trees, it leaves out the scenarios that use none of them.
func (s *Selection) addRealCases(p *Plan, scenarios []*run.LoadedScenario) (err error) {
	onlyReal := len(s.Trees.RealChoice().Names()) > 0
	own, others := s.Trees.splitByTree(p.Cast, scenarios)
	if len(own) == 0 {
		err = s.Trees.checkNoTreeFlags()
	} else {
		err = s.addTreeCases(p, own)
	}
	if err == nil && len(others) > 0 {
		err = s.addCastCases(p, others, onlyReal)
	}
	if !onlyReal {
		p.noteLeftOut(scenarios)
	}
	return err
}

// splitByTree returns the scenarios that the tree under test runs, and the others.
func (t *Trees) splitByTree(cast checkout.Cast, scenarios []*run.LoadedScenario) (own, others []*run.LoadedScenario) {
	hasNames := len(t.RealChoice().Names()) > 0
	for _, sc := range scenarios {
		var isOwn bool
		switch {
		case sc.Type() != run.TypeTree: // --as may make the tree run a model's scenario
			isOwn = t.Dir != "" && !hasNames && len(t.As) > 0
		case t.RealChoice().isNeighbour(sc.Tree()):
			isOwn = sc.Tree() == t.Dir || t.Patches != ""
		default:
			isOwn = !hasNames || usesCast(cast, sc)
		}
		if isOwn {
			own = append(own, sc)
		} else {
			others = append(others, sc)
		}
	}
	return own, others
}

// pinned returns the controllers of a scenario that have a fixed variant. Only those can run beside the tree under test.
func pinned(sc *run.LoadedScenario) []scenario.Controller {
	return slices.DeleteFunc(slices.Clone(sc.Controllers), func(c scenario.Controller) bool { return c.Variant == "" })
}

func usesCast(cast checkout.Cast, sc *run.LoadedScenario) bool {
	return slices.ContainsFunc(pinned(sc), func(c scenario.Controller) bool {
		actor, _ := cast.Of(c, "")
		return actor != nil
	})
}

// checkNoTreeFlags fails if flags describe a tree under test although no scenario has one, because they would have no effect.
func (t *Trees) checkNoTreeFlags() error {
	describes := t.Package+t.Binding+t.Patches+t.ModFile != "" || len(t.As)+len(t.BuildFlags) > 0
	selects := describes || t.Dir != ""
	switch {
	case selects && len(t.RealChoice().Names()) > 0:
		return errors.New("--real takes its trees from " + project.Name + " or --trees: leave out --tree and the flags that describe one")
	case describes:
		return errors.New("expected a scenario that runs the tree which the flags describe, found only models and real neighbours: " +
			"give a scenario a controller of type tree, or leave out those flags")
	}
	return nil
}

// addTreeCases adds the cases that the tree under test runs, beside the plan's cast.
func (s *Selection) addTreeCases(p *Plan, scenarios []*run.LoadedScenario) error {
	own, err := s.planTree(scenarios, p.Cast)
	if err != nil {
		return err
	}
	p.Subject = own.Subject
	p.Cases = own.Cases
	p.shared = own.shared
	return nil
}

// buildBeside builds the members of a cast that scenarios run beside the tree under test.
func buildBeside(cast checkout.Cast, scenarios []*run.LoadedScenario) error {
	for _, sc := range scenarios {
		if _, err := cast.Ensemble(pinned(sc), ""); err != nil {
			return err
		}
	}
	return nil
}

// buildCast builds the real programs of the cases that need no other, and says in each case which programs are real.
func (p *Plan) buildCast(t *Trees) error {
	for i := range p.Cases {
		c := &p.Cases[i]
		if !c.OnlyCast {
			if c.Runner != nil && usesCast(p.Cast, c.Scenario) {
				c.Cast = p.Cast.Tell(pinned(c.Scenario), c.Variant)
			}
			continue
		}
		e, err := p.Cast.Ensemble(c.Scenario.Controllers, c.Variant)
		if err != nil {
			return err
		}
		c.Cast = p.Cast.Tell(c.Scenario.Controllers, c.Variant)
		isolated := *e
		isolated.Alone = true
		c.Runner = t.Stoppable(e.Run)
		c.Isolated = t.Stoppable(isolated.Run)
		c.Definition = c.Actors(p.Cast)[0].Definition
	}
	return nil
}

// openCast loads the selected scenarios with the real programs in place of their fakes, and opens those programs as p.Cast.
func (s *Selection) openCast(p *Plan, paths []string) ([]*run.LoadedScenario, error) {
	trees, err := s.Trees.realTrees()
	if err != nil {
		return nil, err
	}
	loaded, err := s.loadWith(trees, paths)
	if err != nil {
		return nil, err
	}
	scenarios, err := s.Filter(loaded)
	if err != nil {
		return nil, err
	}
	for _, t := range trees {
		if err := s.Trees.addActor(&p.Cast, &t, scenarios[0].Simulator().Catalog().Controllers[t.Plays]); err != nil {
			return nil, fmt.Errorf("%s: the tree %s: %w", t.Pos, t.Name, err)
		}
	}
	return scenarios, s.Trees.addNeighbours(&p.Cast, scenarios)
}

// addActor opens a tree and adds it to a cast. variants are those of the model that the tree replaces.
func (t *Trees) addActor(cast *checkout.Cast, c *project.Tree, variants []string) error {
	subject, err := checkout.Open(c.Config)
	if err != nil {
		return err
	}
	if subject.Warning != "" {
		t.warn("%s", subject.Warning)
	}
	return cast.Add(subject, c.Name, c.Plays, variants, c.As)
}

// addNeighbours adds the real neighbours that some scenario runs to a cast, except for the one that is the tree under test.
func (t *Trees) addNeighbours(cast *checkout.Cast, scenarios []*run.LoadedScenario) error {
	checkouts, err := t.RealChoice().neighbours()
	if err != nil {
		return err
	}
	for _, c := range checkouts {
		unaffected := slices.DeleteFunc(slices.Clone(scenarios), func(sc *run.LoadedScenario) bool { return t.RealChoice().runsCheckout(sc, c) })
		if len(unaffected) > 0 {
			t.RealChoice().warnUnused(c, unaffected)
		}
		namesIt := func(sc *run.LoadedScenario) bool { return namesTree(sc, c.Name()) }
		if t.isVaried(c.Name(), scenarios) || !slices.ContainsFunc(scenarios, namesIt) {
			continue
		}
		actor := t.asActor(project.Tree{Name: c.Name(), Config: c.Config, Plays: run.TypeTree})
		actor.Tree.Handlers = handlersOf(scenarios)
		err := t.addActor(cast, &actor, nil)
		if err == nil && !t.IsOfWorker {
			err = c.CheckStart(scenarios[slices.IndexFunc(scenarios, namesIt)].Simulator(), *cast)
		}
		if err != nil {
			return t.RealChoice().blame(c.Name(), err)
		}
	}
	return nil
}

// isVaried reports whether a neighbour is the tree under test: --tree names it, or it gets the patches.
func (t *Trees) isVaried(name string, scenarios []*run.LoadedScenario) bool {
	if t.Dir != "" {
		return t.Dir == name
	}
	return t.Patches != "" && slices.ContainsFunc(scenarios, func(sc *run.LoadedScenario) bool { return sc.Tree() == name })
}

func namesTree(sc *run.LoadedScenario, name string) bool {
	return slices.ContainsFunc(sc.Controllers, func(c scenario.Controller) bool { return c.Tree == name })
}
