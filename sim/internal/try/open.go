package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/links"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/stop"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// open discovers the operator and prepares the files of its runs. initFolder is the folder of
// init within the repository, or "" for try.
func open(ctx context.Context, o *Options, initFolder string) (*session, error) {
	if o.clock == nil {
		o.clock = newClock(o.Search.For)
	}
	s := &session{
		Options: o, ctx: ctx, installing: initFolder != "",
		skipped: map[*discover.Sample]bool{}, idle: map[*discover.Sample]bool{}, noticed: map[any]bool{},
		distrusted: map[*discover.Sample]bool{}, history: historyState{names: workload.Names{}},
	}
	if err := s.find(initFolder); err != nil {
		return nil, err
	}
	if err := s.chooseFolders(initFolder); err != nil {
		return nil, err
	}
	if err := s.applyProject(); err != nil {
		return nil, err
	}
	s.introduce()
	err := s.chooseRBAC()
	if err != nil {
		return nil, err
	}
	if s.files.temp, err = os.MkdirTemp("", "vmreplay-try"); err != nil {
		return nil, err
	}
	s.configureSearch()
	if foreign := s.operator.ForeignKinds(); len(foreign) > 0 {
		source := s.sourceTree()
		s.operator.AddCRDFiles(source.Definitions(foreign))
		s.operator.SetForeignOwners()
	}
	if err := s.writeInputs(); err != nil {
		return nil, errors.Join(err, os.RemoveAll(s.files.temp))
	}
	return s, nil
}

// find discovers the operator and its project file. The project's tree, if there is one, chooses
// the program.
func (s *session) find(initFolder string) error {
	dir, err := filepath.Abs(s.Dir)
	if err != nil {
		return err
	}
	if err := links.CheckFolder(dir); err != nil {
		return fmt.Errorf("%s: expected the folder of an operator's repository, %w", dir, err)
	}
	named := dir
	dir = links.Resolve(dir) // git reports paths without links, and the folders above the checkout count too
	behindLink := dir != named
	choice := s.Choice
	choice.Args = nil // applyProject adds them
	dir = choice.Resolve(dir)
	if s.installing {
		restoreScenariosFolder(dir, initFolder)
	}
	if s.project, err = plan.Project(dir); err == nil && s.project.Path == "" && behindLink {
		s.project, err = plan.Project(named) // a project may have a link to its tree
	}
	if err != nil {
		return err
	}
	if s.Dir == "" && choice.Main == "" && s.project.Findings != "" { // in a subfolder of a repository that init has set up
		dir = absolute(filepath.Dir(s.project.Path))
	}
	if t := mainTree(s.project, dir, choice.Main); t != nil {
		choice.Main = filepath.Clean(t.Tree.Package)
	}
	s.notify(Repository, dir)
	s.operator, err = discover.FindContext(s.ctx, dir, choice)
	if module := discover.ModuleOf(dir); err != nil && s.Dir == "" && module != "" && module != dir { // the user is in a subfolder
		dir = module
		s.notify(Repository, dir+", which has its go.mod")
		s.operator, err = discover.FindContext(s.ctx, dir, choice)
	}
	if err != nil {
		return err
	}
	if s.operator.Dir != dir {
		s.notify(Repository, s.operator.Dir+", which has its CRDs")
	}
	s.tree = mainTree(s.project, s.operator.Dir, s.operator.Programs[0].Dir)
	return nil
}

// mainTree returns the project's first tree that runs a main function in dir, or nil. If pkg is
// not "", the tree must have that package.
func mainTree(p *project.File, dir, pkg string) *project.Tree {
	i := slices.IndexFunc(p.Trees, func(t project.Tree) bool {
		return t.Main != nil && links.Resolve(t.Tree.Dir) == links.Resolve(dir) && (pkg == "" || filepath.Clean(t.Tree.Package) == filepath.Clean(pkg))
	})
	if i < 0 {
		return nil
	}
	return &p.Trees[i]
}

// chooseFolders decides where files are saved, and checks that they can be.
func (s *session) chooseFolders(initFolder string) error {
	f := &s.files
	f.keep = s.Keep
	ownProject := s.project.Path == s.projectPath() // otherwise it is in a folder above the operator
	if s.project.Findings != "" && (ownProject || s.tree != nil) {
		f.home = filepath.Dir(s.project.Findings)
	}
	if s.installing {
		if ownProject && s.tree == nil && len(s.project.Trees) > 0 {
			return fmt.Errorf("%s: expected a tree that runs the main function of %s, found only others: add one with \"main: {}\", or remove the key trees", s.project.Path, s.sourceTree().Package)
		}
		f.keep = cmp.Or(f.home, relative(filepath.Join(s.operator.Dir, initFolder)))
		if err := wholefile.Check(s.projectPath()); err != nil {
			return fmt.Errorf("init needs a writable repository: %w", err)
		}
	}
	if f.keep != "" {
		if err := wholefile.CheckFolder(f.keep); err != nil {
			return err
		}
		f.support, f.found = f.keep, filepath.Join(f.keep, foundFolder)
		if s.installing || f.home == "" {
			f.home = f.keep
		}
		if absolute(filepath.Dir(s.project.Findings)) == absolute(f.keep) {
			f.found = cmp.Or(s.project.Findings, f.found)
		}
	}
	if out := s.Search.Out; out != "" {
		f.support, f.found = cmp.Or(f.keep, filepath.Join(out, supportFolder)), out
	}
	return nil
}

// projectPath returns the project file in the operator's folder, which may not exist.
func (s *session) projectPath() string {
	if s.project.Path != "" && absolute(filepath.Dir(s.project.Path)) == s.operator.Dir {
		return s.project.Path
	}
	return relative(filepath.Join(s.operator.Dir, project.Name))
}

func (s *session) sourceTree() tree.Tree {
	main := s.operator.Programs[0]
	return tree.Tree{Dir: s.operator.Dir, Package: "./" + filepath.ToSlash(main.Dir), Flags: main.Flags, Progress: s.BuildProgress, Context: stop.WithoutDeadline(s.ctx)}
}

// absolute returns path as an absolute path, or unchanged if the working directory is unknown.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// relative returns path relative to the working directory if it is below it, or else absolute.
func relative(path string) string {
	if rel, err := filepath.Rel(absolute("."), absolute(path)); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return absolute(path)
}
