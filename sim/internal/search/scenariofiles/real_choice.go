package scenariofiles

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/realprogram"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// noReal is the value of --real that leaves out the neighbours of the project file.
const noReal = "none"

// A RealChoice holds the real programs that --real and the project file choose for some Trees.
type RealChoice struct{ trees *Trees }

// RealChoice returns the real programs of t. Its methods may change t.
func (t *Trees) RealChoice() RealChoice { return RealChoice{t} }

// Adopt adds the real neighbours of the project file to those of --real, unless that flag selects some of them by name. The
// command reports a project file that does not load.
func (r RealChoice) Adopt() {
	if r.trees.implied != nil {
		return
	}
	r.trees.implied = []realValue{}
	if r.withoutNeighbours() {
		return
	}
	folders := map[string]string{}
	if p, err := Project("."); err == nil {
		maps.Copy(folders, p.Real)
	}
	p, err := r.trees.project()
	if err != nil {
		return
	}
	maps.Copy(folders, p.Real)
	selectsSome := slices.ContainsFunc(r.trees.Real, func(value string) bool { return folders[value] != "" })
	for _, name := range slices.Sorted(maps.Keys(folders)) {
		if !selectsSome || slices.Contains(r.trees.Real, name) {
			r.trees.implied = append(r.trees.implied, realValue{name, withHome(folders[name]), true})
		}
	}
	hasPlayers := slices.ContainsFunc(p.Trees, func(c project.Tree) bool { return c.Plays != "" })
	if len(folders) > 0 && !hasPlayers { // "all" then means only the neighbours
		r.trees.Real = slices.DeleteFunc(slices.Clone(r.trees.Real), func(value string) bool { return value == All })
	}
}

// withoutNeighbours reports whether the user has passed --real none, and has no tree of that name.
func (r RealChoice) withoutNeighbours() bool {
	return slices.Contains(r.trees.Real, noReal) && r.trees.checkProjectTree(noReal) != nil
}

// values returns the values of --real, and those of the project file for the other neighbours.
func (r RealChoice) values() []realValue { return mergeReal(parseReal(r.trees.Real), r.trees.implied) }

func (r RealChoice) texts() []string { return realTexts(r.values()) }

// IsAny reports whether some real program replaces a fake or a model.
func (r RealChoice) IsAny() bool { return len(r.Names())+len(r.Folders()) > 0 }

// Names returns the values of --real that name trees of the project.
func (r RealChoice) Names() (names []string) {
	for _, v := range r.values() {
		meansFakes := v.name == noReal && r.withoutNeighbours()
		if !v.hasFolder && !meansFakes {
			names = append(names, v.name)
		}
	}
	return names
}

// Folders returns the folder of each real neighbour, by its name.
func (r RealChoice) Folders() map[string]string {
	folders := map[string]string{}
	for _, v := range r.values() {
		if v.hasFolder {
			folders[v.name] = v.dir
		}
	}
	return folders
}

// Check fails if a folder of --real is not the checkout that it should be, or if a neighbour has two folders.
func (r RealChoice) Check() error {
	folders := r.Folders()
	for _, v := range r.values() {
		if !v.hasFolder {
			continue
		}
		if err := realprogram.Check(v.name, v.dir); err != nil {
			return r.blame(v.name, err)
		}
		if userfile.Absolute(v.dir) != userfile.Absolute(folders[v.name]) {
			return fmt.Errorf("--real: expected one checkout for %s, found %s and %s", v.name, v.dir, folders[v.name])
		}
	}
	return nil
}

// blame says where the user has chosen the neighbour that an error is about.
func (r RealChoice) blame(name string, err error) error {
	if !hasFolderOf(name, parseReal(r.trees.Real)) {
		return fmt.Errorf("the real neighbour %s of the project file: %w", name, err)
	}
	return fmt.Errorf("--real %s=%s: %w", name, r.Folders()[name], err)
}

// neighbours returns the checkouts of the real neighbours, sorted by name, so that the order of the flags changes no run.
func (r RealChoice) neighbours() (all []*realprogram.RealCheckout, _ error) {
	if err := r.Check(); err != nil {
		return nil, err
	}
	folders := r.Folders()
	for _, name := range slices.Sorted(maps.Keys(folders)) {
		c, err := realprogram.Open(cmp.Or(r.trees.Context, context.Background()), name, r.trees.revised(folders[name]))
		if err != nil {
			return nil, r.blame(name, err)
		}
		all = append(all, c)
	}
	return all, nil
}

func (r RealChoice) isNeighbour(name string) bool { return hasFolderOf(name, r.values()) }

// withNeighbours returns a simulator whose scenarios run the real neighbours.
func (r RealChoice) withNeighbours(m *run.Simulator) (*run.Simulator, error) {
	checkouts, err := r.neighbours()
	if err != nil || len(checkouts) == 0 {
		return m, err
	}
	var ofModels, ofFakes []run.NeighbourSetup // the singletons of the first take precedence
	for _, c := range checkouts {
		if slices.Contains(m.Catalog().Fakes, c.Setup.Plays) {
			ofFakes = append(ofFakes, c.Setup)
		} else {
			ofModels = append(ofModels, c.Setup)
		}
	}
	rewriter := &realprogram.Rewriter{Checkouts: checkouts, Catalog: m.Catalog(), FolderOf: r.folderOf, Varied: r.trees.Dir, TreePlaysModel: len(r.trees.As) > 0}
	return m.WithNeighbours(slices.Concat(ofModels, ofFakes), rewriter.Source)
}

// folderOf returns the folder of one of the project's trees, or of the selected tree if name is "". It returns "" if there is none.
func (r RealChoice) folderOf(name string) string {
	named := *r.trees
	named.Dir = cmp.Or(name, r.trees.Dir)
	c, err := named.Config()
	if err != nil {
		return ""
	}
	return c.Tree.Dir
}

// runsCheckout reports whether a scenario runs the code of a neighbour, under that name or as the tree under test.
func (r RealChoice) runsCheckout(sc *run.LoadedScenario, c *realprogram.RealCheckout) bool {
	if namesTree(sc, c.Name()) {
		return true
	}
	if sc.Type() != run.TypeTree {
		return false
	}
	dir := r.folderOf(sc.Tree())
	return dir != "" && c.IsIn(dir)
}

// warnUnused says which scenarios run without a neighbour that the user has asked for.
func (r RealChoice) warnUnused(c *realprogram.RealCheckout, scenarios []*run.LoadedScenario) {
	var names []string
	for _, sc := range scenarios {
		names = append(names, sc.Metadata.Name)
	}
	r.trees.warn("the real neighbour %s has no effect on %s without the fake %s: %s", c.Name(), render.Plural(len(names), "scenario"), c.Setup.Plays, render.Listed(names))
}

// Add adds a real neighbour, unless the user has chosen its checkout.
func (r RealChoice) Add(name, dir string) {
	r.Adopt()
	if !r.isNeighbour(name) {
		r.trees.implied = append(slices.Clone(r.trees.implied), realValue{name, dir, true})
		slices.SortFunc(r.trees.implied, func(a, b realValue) int { return cmp.Compare(a.name, b.name) })
	}
}

// Share takes over the real programs of other.
func (r RealChoice) Share(other *Trees) {
	r.trees.Real = other.Real
	r.trees.implied = append([]realValue{}, other.implied...)
}

// Flags returns the flags that select the same real programs, quoted for a shell.
func (r RealChoice) Flags() string { return (&Trees{Real: r.texts()}).Flags() }

// WithoutReal returns a copy of a source whose scenarios run as they are written.
func (s CodeSource) WithoutReal() *CodeSource {
	s.Trees.RealChoice().Share(&Trees{})
	return &s
}
