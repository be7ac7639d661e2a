package scenario

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/neighbour"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/project"
)

// noReal is the value of --real that leaves out the neighbours of the project file.
const noReal = "none"

// AdoptReal adds the real neighbours of the project file to those of --real, unless that flag selects some of them by name. The
// command reports a project file that does not load.
func (t *Trees) AdoptReal() {
	if t.adopted {
		return
	}
	t.adopted = true
	if t.withoutNeighbours() {
		return
	}
	folders := map[string]string{}
	if p, err := Project("."); err == nil {
		maps.Copy(folders, p.Real)
	}
	p, err := t.project()
	if err != nil {
		return
	}
	maps.Copy(folders, p.Real)
	selectsSome := slices.ContainsFunc(t.Real, func(value string) bool { return folders[value] != "" })
	for _, name := range slices.Sorted(maps.Keys(folders)) {
		if !selectsSome || slices.Contains(t.Real, name) {
			t.realOfProject = append(t.realOfProject, name+"="+folders[name])
		}
	}
	hasPlayers := slices.ContainsFunc(p.Trees, func(c project.Tree) bool { return c.Plays != "" })
	if len(folders) > 0 && !hasPlayers { // "all" then means only the neighbours
		t.Real = slices.DeleteFunc(slices.Clone(t.Real), func(value string) bool { return value == All })
	}
}

// withoutNeighbours reports whether the user has passed --real none, and has no tree of that name.
func (t *Trees) withoutNeighbours() bool {
	return slices.Contains(t.Real, noReal) && t.checkProjectTree(noReal) != nil
}

// real returns the values of --real, and those of the project file for the other neighbours.
func (t *Trees) real() []string { return mergeReal(t.Real, t.realOfProject) }

// mergeReal returns the chosen values of --real, and the usual ones for the other neighbours. NAME alone stands for a usual NAME=DIR.
func mergeReal(chosen, usual []string) []string {
	all := slices.Clone(chosen)
	for _, value := range usual {
		name, _, _ := strings.Cut(value, "=")
		all = slices.DeleteFunc(all, func(other string) bool { return other == name })
		if !slices.ContainsFunc(all, func(other string) bool { return strings.HasPrefix(other, name+"=") }) {
			all = append(all, value)
		}
	}
	return all
}

// RealNames returns the values of --real that name trees of the project.
func (t *Trees) RealNames() []string {
	return slices.DeleteFunc(t.real(), func(value string) bool {
		return strings.Contains(value, "=") || value == noReal && t.withoutNeighbours()
	})
}

// RealFolders returns the folder of each real neighbour, by its name.
func (t *Trees) RealFolders() map[string]string {
	folders := map[string]string{}
	for _, value := range t.real() {
		if name, dir, hasFolder := strings.Cut(value, "="); hasFolder {
			folders[name] = withHome(dir)
		}
	}
	return folders
}

// withHome replaces a leading ~, which a shell leaves alone after an equals sign.
func withHome(dir string) string {
	home, err := os.UserHomeDir()
	if rest, isInHome := strings.CutPrefix(dir, "~/"); isInHome && err == nil {
		return filepath.Join(home, rest)
	}
	return dir
}

// mapRealFolders returns values of --real with other folders.
func mapRealFolders(values []string, move func(dir string) string) (all []string) {
	for _, value := range values {
		if name, dir, hasFolder := strings.Cut(value, "="); hasFolder && dir != "" {
			value = name + "=" + move(withHome(dir))
		}
		all = append(all, value)
	}
	return all
}

// CheckReal fails if a folder of --real is not the checkout that it should be, or if a neighbour has two folders.
func (t *Trees) CheckReal() error {
	folders := t.RealFolders()
	for _, value := range t.real() {
		name, dir, hasFolder := strings.Cut(value, "=")
		if !hasFolder {
			continue
		}
		if err := neighbour.Check(name, withHome(dir)); err != nil {
			return t.blameReal(name, err)
		}
		if userfile.Absolute(withHome(dir)) != userfile.Absolute(folders[name]) {
			return fmt.Errorf("--real: expected one checkout for %s, found %s and %s", name, dir, folders[name])
		}
	}
	return nil
}

// blameReal says where the user has chosen the neighbour that an error is about.
func (t *Trees) blameReal(name string, err error) error {
	if !t.isFlagged(name) {
		return fmt.Errorf("the real neighbour %s of the project file: %w", name, err)
	}
	return fmt.Errorf("--real %s=%s: %w", name, t.RealFolders()[name], err)
}

// isFlagged reports whether --real has the folder of a neighbour.
func (t *Trees) isFlagged(name string) bool {
	return slices.ContainsFunc(t.Real, func(value string) bool { return strings.HasPrefix(value, name+"=") })
}

// neighbours returns the checkouts of the real neighbours, sorted by name, so that the order of the flags changes no run.
func (t *Trees) neighbours() (all []*neighbour.RealCheckout, _ error) {
	if err := t.CheckReal(); err != nil {
		return nil, err
	}
	folders := t.RealFolders()
	for _, name := range slices.Sorted(maps.Keys(folders)) {
		c, err := neighbour.Open(cmp.Or(t.Context, context.Background()), name, t.revised(folders[name]))
		if err != nil {
			return nil, t.blameReal(name, err)
		}
		all = append(all, c)
	}
	return all, nil
}

func (t *Trees) isNeighbour(name string) bool {
	_, is := t.RealFolders()[name]
	return is
}

// withNeighbours returns a simulator whose scenarios run the real neighbours.
func (t *Trees) withNeighbours(m *run.Simulator) (*run.Simulator, error) {
	checkouts, err := t.neighbours()
	if err != nil || len(checkouts) == 0 {
		return m, err
	}
	var setups []run.NeighbourSetup
	for _, c := range checkouts {
		setups = append(setups, c.Setup)
	}
	rewriter := &neighbour.Rewriter{Checkouts: checkouts, Catalog: m.Catalog(), FolderOf: t.folderOf, Varied: t.Dir, TreePlaysModel: len(t.As) > 0}
	return run.WithNeighbours(m, setups, rewriter.Source)
}

// folderOf returns the folder of one of the project's trees, or of the selected tree if name is "". It returns "" if there is none.
func (t *Trees) folderOf(name string) string {
	named := *t
	named.Dir = cmp.Or(name, t.Dir)
	c, err := named.Config()
	if err != nil {
		return ""
	}
	return c.Tree.Dir
}

// runsCheckout reports whether a scenario runs the code of a neighbour, under that name or as the tree under test.
func (t *Trees) runsCheckout(sc *run.Story, c *neighbour.RealCheckout) bool {
	if namesTree(sc, c.Name()) {
		return true
	}
	if sc.Type() != run.TypeTree {
		return false
	}
	dir := t.folderOf(sc.Tree())
	return dir != "" && c.IsIn(dir)
}

// warnUnused says which scenarios run without a neighbour that the user has asked for.
func (t *Trees) warnUnused(c *neighbour.RealCheckout, scenarios []*run.Story) {
	var names []string
	for _, sc := range scenarios {
		names = append(names, sc.Metadata.Name)
	}
	t.warn("--real %s has no effect on %s without the fake %s: %s", c.Name(), render.Plural(len(names), "scenario"), c.Setup.Plays, render.Listed(names))
}

// AddReal adds a real neighbour, unless the user has chosen its checkout.
func (t *Trees) AddReal(name, dir string) {
	if !t.isNeighbour(name) {
		t.realOfProject = slices.Sorted(slices.Values(append(slices.Clip(t.realOfProject), name+"="+dir)))
	}
}

// ShareReal gives t the real programs of other.
func (t *Trees) ShareReal(other *Trees) {
	t.Real, t.realOfProject, t.adopted = other.Real, other.realOfProject, true
}

// RealFlags returns the flags that select the same real programs, quoted for a shell.
func (t *Trees) RealFlags() string { return (&Trees{Real: t.real()}).Flags() }

// WithoutReal returns a copy of a source whose scenarios run as they are written.
func (s CodeSource) WithoutReal() *CodeSource {
	s.Trees.Real, s.Trees.realOfProject = nil, nil
	return &s
}
