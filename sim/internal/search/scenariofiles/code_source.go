package scenariofiles

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A CodeSource says where the CRDs, settings and controller code of a command come from.
type CodeSource struct {
	// ImpliedFolders hold the scenarios of a command without paths. That command gets their files one by one, so only
	// these folders show which files it has passed over.
	ImpliedFolders []string
	CRDs           []string
	// ProjectDir is where the search for vmreplay.yaml starts; empty means the working directory.
	// If it is set, scenarios must list their own CRDs.
	ProjectDir string
	Trees      Trees
	// Setups is the folder in which the operator is prepared for scenarios with given.operator, or "".
	Setups string
	// Inputs are what the project's answers have added to the setups.
	Inputs []checklint.AnswerInput
	// IgnoredInputs are the warnings about the user's inputs that were printed while the operator was prepared.
	IgnoredInputs []string
	// Deprecations, if not nil, reports the old names in the scenarios that are loaded.
	Deprecations *Deprecations
}

// Project reads the vmreplay.yaml in dir or above it. Without one, the result is empty.
func Project(dir string) (*project.File, error) {
	return project.Find(cmp.Or(dir, "."), packs.Simulator().Catalog())
}

// Simulator returns the simulator with all packs, the project's settings, and the CRDs of the
// project and the flags. If neither names a CRD, it takes those of the source tree.
func (s *CodeSource) Simulator() (*run.Simulator, error) {
	m, err := s.withCRDs()
	if err == nil {
		m, err = s.Trees.RealChoice().withNeighbours(m)
	}
	if err != nil {
		return nil, err
	}
	return m.WithInstallations(installations(s.Trees)).WithSetups(s.Setups), nil
}

func (s *CodeSource) withCRDs() (*run.Simulator, error) {
	p, err := Project(s.ProjectDir)
	if err != nil {
		return nil, err
	}
	if s.Trees.File != "" {
		if p, err = s.Trees.Relocation.Under(p, s.Trees.File, packs.Simulator().Catalog()); err != nil {
			return nil, err
		}
	}
	m := packs.Simulator()
	if p.Path != "" {
		if m, err = m.Usually(p.Settings, p.Around); err != nil {
			return nil, err
		}
	}
	named := slices.Concat(p.CRDs, s.CRDs)
	if t := s.crdTree(p); t != nil && len(named) == 0 && s.ProjectDir == "" {
		return m.ByDefault(t.KindFiles()...)
	}
	if m, err = m.With(named...); err != nil {
		return nil, fmt.Errorf("--crds: %w", err)
	}
	return m, nil
}

// crdTree returns the tree of --tree, or the project's only tree, or nil. With several trees
// there is no default, because two releases may have different schemas for one kind.
func (s *CodeSource) crdTree(p *project.File) *checkout.Tree {
	t := &s.Trees
	for i := range p.Trees {
		if p.Trees[i].Name == t.Dir || t.Dir == "" && len(p.Trees) == 1 {
			return &p.Trees[i].Tree
		}
	}
	if t.Dir == "" || t.RealChoice().isNeighbour(t.Dir) { // a neighbour brings its kinds itself
		return nil
	}
	return &checkout.Tree{Dir: t.Dir, Package: t.Package}
}

// Load reads and compiles the scenarios in paths.
func (s *CodeSource) Load(paths []string) ([]*run.LoadedScenario, error) {
	return s.loadWith(nil, paths)
}

// loadWith is Load with trees that replace fakes and models.
func (s *CodeSource) loadWith(trees []project.Tree, paths []string) ([]*run.LoadedScenario, error) {
	if slices.Contains(paths, "") {
		return nil, errors.New("expected the path of a scenario, found an empty argument: check the variable that should hold it")
	}
	m, err := s.Simulator()
	if err != nil {
		return nil, err
	}
	for _, t := range trees {
		if m, err = m.WithReal(t.Plays, t.Objects...); err != nil {
			return nil, err
		}
	}
	return s.Deprecations.Load(m, paths...)
}

// Args returns the flags that give another vmreplay process the same source.
func (s *CodeSource) Args() []string { return append(s.Trees.args(), s.crdArgs()...) }

func (s *CodeSource) crdArgs() (args []string) {
	for _, path := range s.CRDs {
		args = append(args, "--crds", path)
	}
	return args
}

// ModelFlags returns the flags that replay a run of built-in controllers.
func (s *CodeSource) ModelFlags() string {
	return ShellArgs(s.crdArgs()) + (&Trees{File: s.Trees.File}).Flags()
}

// ShellArgs quotes args for a shell and puts a space before each.
func ShellArgs(args []string) string {
	var b strings.Builder
	for _, arg := range args {
		b.WriteString(" " + shellword.Quote(arg))
	}
	return b.String()
}

// SavedFindings returns the files in the project's folder of findings, which may be missing.
func SavedFindings(p *project.File) (files []string) {
	if p.Findings == "" {
		return nil
	}
	_ = userfile.WalkDir(p.Findings, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err == nil && path != p.Findings && strings.ContainsAny(entry.Name()[:1], "._"):
			if entry.IsDir() {
				return fs.SkipDir
			}
		case err != nil || !entry.IsDir() && filepath.Ext(path) == ".yaml":
			files = append(files, path) // loading reports what cannot be read
		}
		return nil
	})
	return files
}
