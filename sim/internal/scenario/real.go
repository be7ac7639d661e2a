package scenario

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// realTrees returns the trees that --real names.
func (t *Trees) realTrees() ([]project.Tree, error) {
	if t.Dir+t.Package+t.Binding+t.Patches+t.ModFile != "" || len(t.As)+len(t.BuildFlags) > 0 {
		return nil, errors.New("--real takes its trees from " + project.Name + " or --trees: leave out --tree and the flags that describe one")
	}
	p, err := t.project()
	if err != nil {
		return nil, err
	}
	var chosen []project.Tree
	names := []string{All}
	for _, c := range p.Trees {
		if c.Plays == "" {
			if slices.Contains(t.Real, All) {
				t.warn("%s: the tree %s does not run: it has no \"plays\" key that names the model or fake it replaces", c.Pos, c.Name)
			}
			continue
		}
		names = append(names, c.Name)
		if slices.Contains(t.Real, All) || slices.Contains(t.Real, c.Name) {
			c.Isolate = c.Isolate || t.Isolate
			c.PlainGo = c.PlainGo || t.PlainGo
			c.Progress = t.Progress
			c.Debug, c.Isolation = t.Debug, t.Isolation
			chosen = append(chosen, c)
		}
	}
	if len(names) == 1 {
		return nil, errors.New("expected a tree with a \"plays\" key in " + project.Name + " or --trees FILE, found none: see vmreplay compare --help")
	}
	for _, name := range t.Real {
		if !slices.Contains(names, name) {
			return nil, UnknownValue("--real", "tree", name, names)
		}
	}
	return chosen, nil
}

// PlanReal selects the cases in which a tree of --real replaces a model or a fake, and builds
// those trees.
func (s *Selection) PlanReal(paths []string) (*Plan, error) {
	p, err := s.selectReal(paths)
	if err != nil {
		return nil, err
	}
	if err := p.buildCast(&s.Trees); err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// buildCast builds the real programs of every case.
func (p *Plan) buildCast(t *Trees) error {
	for i := range p.Cases {
		c := &p.Cases[i]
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

// selectReal is PlanReal without the build.
func (s *Selection) selectReal(paths []string) (_ *Plan, err error) {
	p := &Plan{}
	defer func() {
		if err != nil {
			p.Close()
		}
	}()
	m, err := s.openCast(&p.Cast)
	if err != nil {
		return nil, err
	}
	loaded, err := s.Deprecations.Load(m, paths...)
	if err != nil {
		return nil, err
	}
	if err := s.validateFor(loaded); err != nil {
		return nil, err
	}
	scenarios, err := s.Filter(loaded)
	if err != nil {
		return nil, err
	}
	if p.Cases, err = s.castCases(p.Cast, scenarios); err != nil {
		return nil, err
	}
	for i := range p.Cases {
		p.Cases[i].Flags = ShellArgs(s.crdArgs()) + s.Trees.Flags()
	}
	return p, nil
}

// openCast opens the trees of --real and returns a simulator without the fakes that they replace.
func (s *Selection) openCast(cast *tree.Cast) (*run.Simulator, error) {
	trees, err := s.Trees.realTrees()
	if err != nil {
		return nil, err
	}
	m, err := s.Simulator()
	if err != nil {
		return nil, err
	}
	for _, t := range trees {
		if m, err = m.WithReal(t.Plays, t.Objects...); err != nil {
			return nil, err
		}
		subject, err := tree.Open(t.Config)
		if err == nil {
			err = cast.Add(subject, t.Name, t.Plays, m.Catalog().Controllers[t.Plays], t.As)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: the tree %s: %w", t.Pos, t.Name, err)
		}
		if subject.Warning != "" {
			s.Trees.warn("%s", subject.Warning)
		}
	}
	return m, nil
}

const namesOwnTrees = "skipped, because the scenario names its own trees"

// castCases returns the cases that the source trees of --real can run. It warns about skipped
// cases, and about controllers that remain models.
func (s *Selection) castCases(cast tree.Cast, scenarios []*run.Story) (cases []PlannedRun, _ error) {
	warnings := map[string]int{} // number of runs, by warning
	for _, sc := range scenarios {
		if sc.Type() == run.TypeTree {
			warnings[namesOwnTrees]++
		}
		for _, c := range s.modelCases(sc) {
			warning, ok := c.RunsOn(cast)
			warnings[warning]++
			if !ok {
				continue
			}
			if err := cast.Serves(sc.Controllers, c.Variant); err != nil {
				return nil, err
			}
			cases = append(cases, c)
		}
	}
	delete(warnings, "")
	for _, warning := range slices.Sorted(maps.Keys(warnings)) {
		s.Trees.warn("%d of the runs: %s", warnings[warning], warning)
	}
	if len(cases) == 0 {
		return nil, errors.New("expected a run that uses one of the trees, found none: all were skipped")
	}
	for _, a := range cast {
		if !slices.ContainsFunc(cases, func(c PlannedRun) bool { return slices.Contains(c.Actors(cast), a) }) {
			s.Trees.warn("the tree %s is not used by these scenarios", a.Name)
		}
	}
	return cases, nil
}

// RunsOn reports whether the source trees of --real can run the case. The warning, if any, is for
// the user.
func (c *PlannedRun) RunsOn(cast tree.Cast) (warning string, ok bool) {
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
func (c *PlannedRun) Actors(cast tree.Cast) (all []*tree.Actor) {
	for _, process := range c.Scenario.Controllers {
		if a, _ := cast.Of(process, c.Variant); a != nil && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	return all
}
