package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/tree"
)

func (f *treeFlags) realFlag(set *pflag.FlagSet, usual ...string) {
	set.StringSliceVar(&f.real, "real", usual, "these trees of vmreplay.yaml, or all, run in the place of the models and stand-ins that they play (see: vmreplay compare --help)")
}

// actors are the trees that --real names.
func (f *treeFlags) actors() ([]project.Tree, error) {
	if f.dir+f.pkg+f.binding+f.patches+f.modFile != "" || len(f.as)+len(f.buildFlags) > 0 {
		return nil, errors.New("--real takes its trees from " + project.Name + " or --trees: leave out --tree and the flags that describe one")
	}
	p, err := f.project()
	if err != nil {
		return nil, err
	}
	var chosen []project.Tree
	names := []string{all}
	for _, t := range p.Trees {
		if t.Plays == "" {
			if slices.Contains(f.real, all) {
				f.warn("%s: the tree %s does not run: it does not say what it plays", t.Pos, t.Name)
			}
			continue
		}
		if names = append(names, t.Name); slices.Contains(f.real, all) || slices.Contains(f.real, t.Name) {
			t.Isolate, t.PlainGo, t.Progress = t.Isolate || f.isolate, t.PlainGo || f.plainGo, f.progress()
			chosen = append(chosen, t)
		}
	}
	if len(names) == 1 {
		return nil, errors.New("expected a tree that says what it plays, in " + project.Name + " or --trees FILE, found none: see vmreplay compare --help")
	}
	for _, name := range f.real {
		if !slices.Contains(names, name) {
			return nil, unknown("--real", "tree that plays a part", name, names)
		}
	}
	return chosen, nil
}

// chooseReal takes the runs of models in which the trees of --real have a part, and builds those.
func (s *selection) chooseReal(f *treeFlags, paths []string) (*choice, error) {
	c, err := s.parts(f, paths)
	if err != nil {
		return nil, err
	}
	if err := c.build(); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// build builds the trees that play in the runs of a cast.
func (c *choice) build() error {
	for i := range c.cells {
		if err := c.cells[i].playedBy(c.cast); err != nil {
			return err
		}
	}
	return nil
}

// parts is chooseReal before anything is built.
func (s *selection) parts(f *treeFlags, paths []string) (_ *choice, err error) {
	c := &choice{}
	defer func() {
		if err != nil {
			c.close()
		}
	}()
	m, err := s.cast(f, &c.cast)
	if err != nil {
		return nil, err
	}
	loaded, err := m.Load(paths...)
	if err != nil {
		return nil, err
	}
	if err := s.checkFor(loaded); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(loaded, s.takes) {
		return nil, s.none(loaded)
	}
	if c.cells, err = s.played(f, c.cast, loaded); err != nil {
		return nil, err
	}
	for i := range c.cells {
		c.cells[i].flags = shellLine(s.args()) + f.line()
	}
	return c, nil
}

// cast opens the trees, and returns the simulator that has room for them.
func (s *selection) cast(f *treeFlags, cast *tree.Cast) (*sim.Simulator, error) {
	trees, err := f.actors()
	if err != nil {
		return nil, err
	}
	m, err := s.simulator()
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
			f.warn("%s", subject.Warning)
		}
	}
	return m, nil
}

// played are the runs that a cast can make. It tells what is left out, and who stays a model.
func (s *selection) played(f *treeFlags, cast tree.Cast, stories []*sim.Story) (cells []cell, _ error) {
	remarks := map[string]int{} // with the number of runs
	for _, told := range stories {
		if told.Type() == sim.TypeTree && s.takes(told) {
			remarks["left out, as the scenario names its trees itself"]++
		}
		for _, c := range s.cells(told) {
			remark, ok := c.suits(cast)
			if remarks[remark]++; !ok {
				continue
			}
			if err := cast.Serves(told.Controllers, c.variant); err != nil {
				return nil, err
			}
			cells = append(cells, c)
		}
	}
	delete(remarks, "")
	for _, remark := range slices.Sorted(maps.Keys(remarks)) {
		f.warn("%d of the runs: %s", remarks[remark], remark)
	}
	if len(cells) == 0 {
		return nil, errors.New("expected a run that the trees can play, found all left out")
	}
	for _, a := range cast {
		if !slices.ContainsFunc(cells, func(c cell) bool { return slices.Contains(c.actors(cast), a) }) {
			f.warn("the tree %s has no part in these scenarios", a.Name)
		}
	}
	return cells, nil
}

// suits says whether a cast is to make the run, and what the user should know of that.
func (c *cell) suits(cast tree.Cast) (remark string, ok bool) {
	for _, process := range c.story.Controllers {
		actor, _ := cast.Of(process, c.variant)
		switch {
		case actor != nil:
			ok = true
		case process.Type == story.TypeTree:
			return "left out, as the scenario names its trees itself", false
		case cast.Variants(process.Type) != nil && process.Variant == "":
			return fmt.Sprintf("left out, as no tree stands for their variant of %s; \"as\" in the file of trees names %s", process.Type, strings.Join(cast.Variants(process.Type), ", ")), false
		case cast.Variants(process.Type) != nil:
			remark = fmt.Sprintf("%s stays a model, as no tree stands for its variant %s", process.Name, process.Variant)
		}
	}
	if !ok {
		return "left out, as none of the trees has a part in them", false
	}
	return remark, true
}

func (c *cell) playedBy(cast tree.Cast) error {
	e, err := cast.Ensemble(c.story.Controllers, c.variant)
	if err != nil {
		return err
	}
	c.cast = cast.Tell(c.story.Controllers, c.variant)
	alone := *e
	alone.Alone = true
	c.runner, c.alone, c.definition = e.Run, alone.Run, c.actors(cast)[0].Definition
	return nil
}

// actors are the trees that play in the run.
func (c *cell) actors(cast tree.Cast) (all []*tree.Actor) {
	for _, process := range c.story.Controllers {
		if a, _ := cast.Of(process, c.variant); a != nil && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	return all
}
