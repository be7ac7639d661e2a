package main

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// all is the value of --variant that takes every variant.
const all = "all"

// A selection is which runs a command makes.
type selection struct {
	controller string
	variant    string
	label      string
	seed       uint64
	everySet   bool // of a tree's patches, not only the one that is the variant
	customKinds
}

// customKinds are the kinds that a command takes from outside.
type customKinds struct {
	crds   []string
	of     string    // the folder whose project counts; empty for the current one
	source treeFlags // of a command that runs trees: the file of --trees counts before that project
}

func (k *customKinds) kindFlags(f *pflag.FlagSet) {
	f.StringArrayVar(&k.crds, "crds", nil, "a file or folder with CustomResourceDefinitions, whose kinds the cluster then has; may be repeated (default: those of the tree: see vmreplay explain crds)")
}

// simulator is the one of all packs, with the kinds and settings of the project, and with
// the kinds of the flags. Where neither names any, it has those of the tree.
func (k *customKinds) simulator() (*sim.Simulator, error) {
	p, err := project.Find(cmp.Or(k.of, "."), packs.Simulator().Catalog())
	if err != nil {
		return nil, err
	}
	if k.source.trees != "" {
		if p, err = p.Under(k.source.trees, packs.Simulator().Catalog()); err != nil {
			return nil, err
		}
	}
	m := packs.Simulator()
	if p.Path != "" {
		if m, err = m.Usually(p.Settings, p.Around); err != nil {
			return nil, err
		}
	}
	named := slices.Concat(p.CRDs, k.crds)
	if t := k.tree(p); t != nil && len(named) == 0 && k.of == "" { // the scenarios of try name theirs
		return m.ByDefault(t.KindFiles()...)
	}
	if m, err = m.With(named...); err != nil {
		return nil, fmt.Errorf("--crds: %w", err)
	}
	return m, nil
}

// tree is that of --tree, or the only one of a project, or nil. Of several nobody knows which counts:
// two releases have other schemas for one kind.
func (k *customKinds) tree(p *project.File) *tree.Tree {
	f := &k.source
	for i := range p.Trees {
		if p.Trees[i].Name == f.dir || f.dir == "" && len(p.Trees) == 1 {
			return &p.Trees[i].Tree
		}
	}
	if f.dir == "" {
		return nil
	}
	return &tree.Tree{Dir: f.dir, Package: f.pkg}
}

func (k *customKinds) load(paths []string) ([]*sim.Story, error) {
	m, err := k.simulator()
	if err != nil {
		return nil, err
	}
	return m.Load(paths...)
}

// args are the flags, for a command that plays the same.
func (k *customKinds) args() []string {
	var args []string
	for _, path := range k.crds {
		args = append(args, "--crds", path)
	}
	return args
}

// line is the flags for the command that repeats a run of models.
func (k *customKinds) line() string {
	return shellLine(k.args()) + (&treeFlags{trees: k.source.trees}).line()
}

func (s *selection) flags(f *pflag.FlagSet) {
	s.storyFlags(f)
	f.StringVar(&s.variant, "variant", all, "the variant of the controller, or all (see: vmreplay list --variants)")
	f.Uint64Var(&s.seed, "seed", 1, "decides all that is random in a run")
}

// storyFlags are the flags that choose scenarios.
func (s *selection) storyFlags(f *pflag.FlagSet) {
	f.StringVar(&s.controller, "controller", "", "only scenarios of this type of controller: "+strings.Join(types(), ", "))
	f.StringVar(&s.label, "label", "", "only scenarios with this label (see: vmreplay list)")
	s.kindFlags(f)
}

// checkFor is check for some stories: where each has one variant, there is nothing to choose.
func (s *selection) checkFor(stories []*sim.Story) error {
	if s.variant == "" && !slices.ContainsFunc(stories, func(story *sim.Story) bool { return len(story.Variants()) > 1 }) {
		s.variant = all
	}
	return s.check()
}

// check finds mistakes in the flags.
func (s *selection) check() error {
	if err := s.checkController(); err != nil {
		return err
	}
	switch s.variant {
	case all:
		return nil
	case "":
		return errors.New(`required flag "variant" not set: vmreplay list --variants names the variants of each controller`)
	}
	var valid []string
	for _, subject := range packs.Simulator().Subjects() {
		if s.controller == "" || s.controller == subject.Type {
			valid = append(valid, subject.Variants...)
		}
	}
	if !slices.Contains(valid, s.variant) {
		return unknown("--variant", "variant", s.variant, append(valid, all))
	}
	return nil
}

func (s *selection) checkController() error {
	if known := append(types(), sim.TypeTree); s.controller != "" && !slices.Contains(known, s.controller) {
		return unknown("--controller", "type of controller", s.controller, known)
	}
	return nil
}

// A cell is one scenario under one variant, and what plays it.
type cell struct {
	story   *sim.Story
	variant string
	runner  sim.Runner // nil for the controllers that are built in
	alone   sim.Runner // the same, in a process of its own
	flags   string     // what the command that repeats the run needs besides
	// definition finds the file of a kind that is missing; nil without a source tree.
	definition func(schema.GroupResource) string
	// declared makes a definition of a Go type, where no file has one.
	declared func(schema.GroupResource) map[string]any
	cast     string // who is real, with --real
}

// options are those of a run of the cell.
func (c *cell) options(seed uint64) sim.Options {
	return sim.Options{Seed: seed, Runner: c.runner, Second: c.alone, Definition: c.definition}
}

// A choice is the runs that a command line asks for. It is to be closed.
type choice struct {
	cells   []cell
	subject *tree.Subject // nil for the controllers that are built in
	cast    tree.Cast     // of --real
}

// source names the state of the trees.
func (c *choice) source() (state string) {
	if c.subject != nil {
		return c.subject.Source()
	}
	for _, a := range c.cast {
		state += a.Source()
	}
	return state
}

// byStory are the runs of one scenario after the other.
func (c *choice) byStory() iter.Seq[[]cell] {
	return func(yield func([]cell) bool) {
		for rest := c.cells; len(rest) > 0; {
			n := 1
			for n < len(rest) && rest[n].story == rest[0].story {
				n++
			}
			if !yield(rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}

func (c *choice) close() {
	c.cast.Close()
	if c.subject != nil && c.cast == nil { // else it is one of the cast
		c.subject.Close()
	}
}

// choose takes the runs of the controllers that are built in, and of those in source
// trees, which it builds. With --tree, the latter play all scenarios.
func (s *selection) choose(f *treeFlags, paths []string) (*choice, error) {
	if s.source = *f; len(f.real) > 0 {
		return s.chooseReal(f, paths)
	}
	loaded, err := s.load(paths)
	if err != nil {
		return nil, err
	}
	stories := slices.DeleteFunc(slices.Clone(loaded), func(story *sim.Story) bool { return !s.takes(story) })
	if len(stories) == 0 {
		return nil, s.none(loaded)
	}
	if f.dir != "" {
		return s.chooseTree(f, stories)
	}
	c := &choice{}
	if slices.ContainsFunc(stories, func(story *sim.Story) bool { return story.Type() == sim.TypeTree }) {
		c, err = s.chooseTree(f, stories)
	} else {
		if err = s.checkFor(stories); err == nil && f.trees != "" {
			f.warn("no tree of %s runs, only models: --real all puts them in their place", f.trees)
		}
	}
	if err != nil {
		return nil, err
	}
	for _, story := range stories {
		c.cells = append(c.cells, s.cells(story)...)
	}
	if len(c.cells) == 0 {
		return nil, s.none(loaded)
	}
	return c, nil
}

func (s *selection) chooseTree(f *treeFlags, stories []*sim.Story) (c *choice, err error) {
	subject, err := f.open(nil, stories)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			subject.Close()
		}
	}()
	sets := subject.Sets
	if !s.everySet {
		set := cmp.Or(s.variant, tree.All)
		if len(subject.Patches) == 0 && set == tree.All {
			set = tree.None
		}
		chosen, err := subject.Set(set)
		if err != nil {
			return nil, fmt.Errorf("--variant: %w", err)
		}
		sets = []tree.Set{chosen}
		if len(subject.Patches) > 0 && f.set != nil && !f.set.Changed("variant") {
			f.warn("only the tree with all its patches is played: --variant takes another set of them, and matrix and gate take each")
		}
	}
	cells, err := f.cells(subject, sets, stories)
	if subject.Warning != "" {
		f.warn("%s", subject.Warning)
	}
	return &choice{cells: cells, subject: subject}, err
}

// none says why nothing is left to run.
func (s *selection) none(loaded []*sim.Story) error {
	if err := s.checkController(); err != nil {
		return err
	}
	if known := labels(loaded); s.label != "" && !slices.Contains(known, s.label) {
		return unknown("--label", "label", s.label, known)
	}
	text := "none of the scenarios is chosen by"
	for _, flag := range [][2]string{{"controller", s.controller}, {"variant", s.variant}, {"label", s.label}} {
		if flag[1] != "" && flag[1] != all {
			text += " --" + flag[0] + " " + flag[1]
		}
	}
	return errors.New(text)
}

// labels are those that some story has.
func labels(stories []*sim.Story) []string {
	var known []string
	for _, story := range stories {
		known = append(known, story.Metadata.Labels...)
	}
	slices.Sort(known)
	return slices.Compact(known)
}

// takes says whether the flags that choose scenarios choose this one.
func (s *selection) takes(story *sim.Story) bool {
	return (s.controller == "" || s.controller == story.Type()) && (s.label == "" || slices.Contains(story.Metadata.Labels, s.label))
}

// cells are the runs of a story of a built-in controller that the selection takes.
func (s *selection) cells(story *sim.Story) []cell {
	if !s.takes(story) {
		return nil
	}
	var cells []cell
	for _, variant := range story.Variants() {
		if s.variant == all || s.variant == variant {
			cells = append(cells, cell{story: story, variant: variant, flags: s.line()})
		}
	}
	return cells
}
