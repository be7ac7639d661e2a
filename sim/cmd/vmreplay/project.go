package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// ofProject is what vmreplay.yaml says, in the current folder or above it.
func ofProject() (*project.File, error) { return project.Find(".", packs.Simulator().Catalog()) }

// takesScenarios has a command play the project's scenarios where it is given no others.
func takesScenarios(c *cobra.Command) {
	fit, run := c.Args, c.RunE
	c.Args = cobra.ArbitraryArgs // they are counted once the project's are there
	c.RunE = func(c *cobra.Command, paths []string) error {
		if len(paths) == 0 {
			p, err := ofProject()
			if err != nil {
				return err
			}
			paths = p.Scenarios
		}
		if fit != nil {
			if err := fit(c, paths); err != nil {
				return err
			}
		}
		return run(c, paths)
	}
	c.ValidArgsFunction = completeScenarios
}

// config is the tree of the flags. What they do not say, the project does.
func (f *treeFlags) config() (*project.Tree, error) {
	p, err := f.project()
	if err != nil {
		return nil, err
	}
	t := project.Tree{Config: tree.Config{Tree: tree.Tree{Dir: f.dir}}}
	named := slices.IndexFunc(p.Trees, func(t project.Tree) bool { return t.Name == f.dir })
	switch {
	case named >= 0:
		t = p.Trees[named]
	case f.dir != "":
	case len(p.Trees) == 1:
		t = p.Trees[0]
	case len(p.Trees) > 1:
		return nil, errors.New("--tree: expected the name of one of the trees in " + p.Path + ", found nothing")
	default:
		return nil, errors.New("--tree: expected the folder of a controller's source, found nothing, and no " + project.Name + " that names one: vmreplay init writes it")
	}
	t.Tree.Package = cmp.Or(f.pkg, t.Tree.Package, ".")
	t.Tree.ModFile = cmp.Or(f.modFile, t.Tree.ModFile)
	t.Patches = cmp.Or(f.patches, t.Patches)
	t.Isolate, t.PlainGo = t.Isolate || f.isolate, t.PlainGo || f.plainGo
	if f.binding != "" {
		t.Binding, t.Main = f.binding, nil
	}
	if len(f.buildFlags) > 0 {
		t.Tree.Flags = f.buildFlags
	}
	if len(f.as) > 0 {
		t.As = f.as
	}
	t.Progress = f.progress()
	if t.Binding == "" && t.Main == nil {
		return nil, errors.New("--binding: expected the test file that builds the controller, found nothing: vmreplay bind writes one to start from")
	}
	return &t, nil
}

// project is the file that names the trees.
func (f *treeFlags) project() (*project.File, error) {
	if f.trees == "" {
		return ofProject()
	}
	return project.Load(f.trees, packs.Simulator().Catalog())
}

// about takes the tree that scenarios name, if the flags do not.
func (f *treeFlags) about(stories []*sim.Story) error {
	for _, s := range stories {
		name := s.Tree()
		if name == "" || name == f.dir {
			continue
		}
		if f.dir != "" {
			return fmt.Errorf("%s: the scenario varies the patches of the tree %s, and the command those of %s: a scenario varies the first tree that has no variant written beside it", s.Pos.File, name, f.dir)
		}
		if err := f.knows(name); err != nil {
			return fmt.Errorf("%s: %w", s.Pos.File, err)
		}
		f.dir = name
	}
	return nil
}

// isTree demands that --tree is a name of the project's, where that has names and there is no such folder.
func (f *treeFlags) isTree() error {
	if _, err := os.Stat(f.dir); f.dir == "" || err == nil {
		return nil
	}
	p, err := f.project()
	if err != nil || len(p.Trees) == 0 {
		return err
	}
	return hasTree(p, f.dir)
}

// knowsAll demands that the trees which scenarios name are there.
func (f *treeFlags) knowsAll(stories []*sim.Story) error {
	p, err := f.project()
	if err != nil {
		return err
	}
	var errs []error
	for _, s := range stories {
		for _, c := range s.Controllers {
			if c.Tree == "" {
				continue
			}
			if err := hasTree(p, c.Tree); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", c.Pos, err))
			}
		}
	}
	return errors.Join(errs...)
}

// knows demands that a tree has a name.
func (f *treeFlags) knows(name string) error {
	p, err := f.project()
	if err != nil {
		return err
	}
	return hasTree(p, name)
}

func hasTree(p *project.File, name string) error {
	var names []string
	for _, t := range p.Trees {
		names = append(names, t.Name)
	}
	switch {
	case slices.Contains(names, name):
		return nil
	case len(names) == 0:
		return fmt.Errorf("unknown tree %q: expected --trees FILE, or a %s that names it", name, project.Name)
	}
	return unknown(p.Path, "tree", name, names)
}

// join opens the trees that play along in some scenarios.
func (f *treeFlags) join(subject *tree.Subject, stories []*sim.Story) error {
	for _, s := range stories {
		for _, c := range s.Controllers {
			if c.Type != sim.TypeTree || c.Variant == "" || subject.Joined(c.Tree, c.Variant) {
				continue
			}
			if err := f.joinOne(subject, c.Tree, c.Variant); err != nil {
				return fmt.Errorf("%s:%d:%d: %w", c.Pos.File, c.Pos.Line, c.Pos.Column, err)
			}
		}
	}
	return nil
}

func (f *treeFlags) joinOne(subject *tree.Subject, name, set string) error {
	other := &treeFlags{trees: f.trees, isolate: f.isolate, plainGo: f.plainGo, told: f.told, set: f.set}
	if name == "" {
		other = f // another set of the same tree's patches
	} else if err := f.knows(name); err != nil {
		return err
	} else {
		other.dir = name
	}
	t, err := other.config()
	if err != nil {
		return err
	}
	opened, err := tree.Open(t.Config)
	if err != nil {
		return err
	}
	return subject.Join(opened, name, set)
}
