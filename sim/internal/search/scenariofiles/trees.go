package scenariofiles

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/realprogram"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// OperatorTree is the name that try and init give to the operator's tree. It is the default
// among several trees.
const OperatorTree = "operator"

// Trees holds the flags that say which source trees a command runs, and how.
type Trees struct {
	// Dir is a folder, or the name of a tree in the project.
	Dir                                string
	Package, Binding, Patches, ModFile string
	// Revision, if set, returns the folder that runs in place of a tree's own, such as that of an earlier commit.
	Revision func(dir string) string
	// File is a project file whose trees replace those of vmreplay.yaml.
	File                 string
	BuildFlags, As, Real []string
	Isolate, PlainGo     bool
	// Values are files with values for the chart that installs the tree under test. Discovery applies them, and writes File.
	Values []string
	// Warnings and Progress receive messages for the user. Either may be nil.
	Warnings, Progress io.Writer
	// IsOfWorker reports that the parent of this process has already checked that the real neighbours start.
	IsOfWorker bool
	// Shared, if set, keeps the tree open between plans.
	Shared *SharedTree
	// Relocation applies to the paths in File.
	Relocation project.Relocation
	// Debug, if set, builds the trees for a debugger.
	Debug *checkout.Debug
	// Isolation restricts the programs that the controllers start, and records what they use.
	Isolation isolation.Settings
	// Context, if set, stops builds and runs: see package stop.
	Context context.Context

	// stated holds the user's own flags, if Imply has changed them.
	stated *Trees
	// implied holds the real neighbours that --real does not name. It is nil until RealChoice.Adopt has read the project file.
	implied []realValue
}

// Imply selects a tree of a generated file, with the options of the project's entry own, which may be nil. A replay command
// does not name that file, so that the replay generates it again.
func (t *Trees) Imply(file, name string, own *project.Tree) {
	t.stated = cmp.Or(t.stated, new(*t))
	if t.File = file; t.Dir != "" {
		t.Dir = name
	}
	if own != nil {
		t.Patches, t.ModFile, t.Isolate = cmp.Or(t.Patches, own.Patches), cmp.Or(t.ModFile, own.Tree.ModFile), t.Isolate || own.Isolate
	}
}

// Stoppable returns a runner whose runs Context can abandon.
func (t *Trees) Stoppable(run run.Runner) run.Runner {
	run = t.Isolation.Log.EndAtRefusal(run, t.Context != nil)
	if t.Context == nil {
		return run
	}
	return stop.Runner(t.Context, run)
}

// Flags returns the flags that select the same trees, quoted for a shell.
func (t *Trees) Flags() string {
	args := cmp.Or(t.stated, t).args()
	for _, file := range t.Values { // a worker does not need them, so args lacks them
		args = append(args, "--values", file)
	}
	return ShellArgs(args)
}

func (t *Trees) args() []string {
	var args []string
	add := func(flag string, values ...string) {
		for _, v := range values {
			if v != "" {
				args = append(args, "--"+flag, v)
			}
		}
	}
	add("tree", t.Dir)
	add("trees", t.File)
	add("real", t.RealChoice().texts()...)
	add("package", t.Package)
	add("binding", t.Binding)
	add("patches", t.Patches)
	add("modfile", t.ModFile)
	add("build-flag", t.BuildFlags...)
	add("as", t.As...)
	if t.PlainGo {
		args = append(args, "--plain-go")
	}
	if t.Isolate {
		args = append(args, "--isolate")
	}
	return args
}

func (t *Trees) warn(format string, args ...any) {
	if t.Warnings != nil {
		fmt.Fprintf(t.Warnings, "warning: "+format+"\n", args...)
	}
}

// Config returns the selected tree: the project's entry, overridden by the flags.
func (t *Trees) Config() (*project.Tree, error) {
	p, err := t.project()
	if err != nil {
		return nil, err
	}
	c := project.Tree{Config: checkout.Config{Tree: checkout.Tree{Dir: t.Dir}}}
	named := slices.IndexFunc(p.Trees, func(c project.Tree) bool { return c.Name == cmp.Or(t.Dir, OperatorTree) })
	switch {
	case t.RealChoice().isNeighbour(t.Dir):
		return t.neighbourConfig()
	case named >= 0:
		c = p.Trees[named]
	case t.Dir != "":
	case len(p.Trees) == 1:
		c = p.Trees[0]
	case len(p.Trees) > 1:
		return nil, errors.New("--tree: expected the name of one of the trees in " + p.Path + ", found nothing")
	default:
		return nil, errors.New("--tree: expected the folder of a controller's source, found nothing, and no " + project.Name + " that names one: vmreplay init writes it")
	}
	if c.Main != nil && c.Name == answeredTree(p) {
		c.Main = new(p.Answers.Apply(*c.Main, filepath.Join(c.Tree.Dir, c.Tree.Package)))
	}
	c.Tree.Dir = t.revised(c.Tree.Dir)
	return t.overridden(c)
}

// ConfigOfCheckout is Config, but prefers among the project's trees one in the repository that contains dir.
func (t *Trees) ConfigOfCheckout(dir string) (*project.Tree, error) {
	p, err := t.project()
	if err != nil {
		return nil, err
	}
	here := rootOf(dir)
	own := slices.DeleteFunc(slices.Clone(p.Trees), func(c project.Tree) bool { return rootOf(c.Tree.Dir) != here })
	hasDefault := slices.ContainsFunc(own, func(c project.Tree) bool { return c.Name == OperatorTree })
	if t.Dir != "" || len(own) == 0 || hasDefault {
		return t.Config()
	}
	named := *t
	named.Dir = own[0].Name
	return named.Config()
}

// revised returns the folder that runs in place of dir.
func (t *Trees) revised(dir string) string {
	if t.Revision == nil {
		return dir
	}
	return t.Revision(dir)
}

// neighbourConfig is Config for a selected tree that is a real neighbour.
func (t *Trees) neighbourConfig() (*project.Tree, error) {
	all, err := t.RealChoice().neighbours()
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(all, func(c *realprogram.RealCheckout) bool { return c.Name() == t.Dir })
	return t.overridden(project.Tree{Name: t.Dir, Config: all[i].Config})
}

// overridden returns a tree with the changes that the flags make.
func (t *Trees) overridden(c project.Tree) (*project.Tree, error) {
	c.Tree.Package = cmp.Or(t.Package, c.Tree.Package, ".")
	c.Tree.ModFile = cmp.Or(t.ModFile, c.Tree.ModFile)
	c.Patches = cmp.Or(t.Patches, c.Patches)
	c.Isolate, c.PlainGo = c.Isolate || t.Isolate, c.PlainGo || t.PlainGo
	if t.Binding != "" {
		c.Binding, c.Main = t.Binding, nil
	}
	if len(t.BuildFlags) > 0 {
		c.Tree.Flags = t.BuildFlags
	}
	if len(t.As) > 0 {
		c.As = t.As
	}
	c.Progress, c.Debug, c.Isolation = t.Progress, t.Debug, t.Isolation
	if t.Context != nil {
		c.Tree.Context = stop.WithoutDeadline(t.Context)
	}
	if c.Binding == "" && c.Main == nil {
		return nil, errors.New("--binding: expected the test file that builds the controller, found nothing: vmreplay bind writes one to start from")
	}
	return &c, nil
}

// answeredTree returns the name of the tree that the project's answers are about. As in try, that is the first tree
// with a main function, unless an answer names another package.
func answeredTree(p *project.File) string {
	main := p.Answers.Main().Main
	for _, t := range p.Trees {
		if t.Main != nil && (main == "" || userfile.RealPath(userfile.Absolute(filepath.Join(t.Tree.Dir, t.Tree.Package))) == userfile.RealPath(main)) {
			return t.Name
		}
	}
	return ""
}

// project reads the file that names the trees.
func (t *Trees) project() (*project.File, error) {
	if t.File == "" {
		return Project(".")
	}
	return t.Relocation.Load(t.File, packs.Simulator().Catalog())
}

// adoptNamedTree selects the tree that the scenarios name, unless the flags select one.
func (t *Trees) adoptNamedTree(scenarios []*run.LoadedScenario) error {
	for _, s := range scenarios {
		name := s.Tree()
		if name == "" || name == t.Dir {
			continue
		}
		if t.Dir != "" {
			return fmt.Errorf("%s: the scenario varies the patches of the tree %s, and the command those of %s: a scenario varies its first tree that has no fixed variant", s.Pos.File, name, t.Dir)
		}
		if err := t.checkName(name); err != nil {
			return fmt.Errorf("%s: %w", s.Pos.File, err)
		}
		t.Dir = name
	}
	return nil
}

// checkDir fails if --tree is neither a folder nor the name of one of the project's trees.
func (t *Trees) checkDir() error {
	if _, err := os.Stat(t.Dir); t.Dir == "" || err == nil || t.RealChoice().isNeighbour(t.Dir) {
		return nil
	}
	p, err := t.project()
	if err != nil || len(p.Trees) == 0 {
		return err
	}
	return hasTree(p, t.Dir)
}

// CheckNames fails if a scenario names a tree that the project lacks.
func (t *Trees) CheckNames(scenarios []*run.LoadedScenario) error {
	p, err := t.project()
	if err != nil {
		return err
	}
	var errs []error
	for _, s := range scenarios {
		for _, c := range s.Controllers {
			if c.Tree == "" || t.RealChoice().isNeighbour(c.Tree) {
				continue
			}
			if err := hasTree(p, c.Tree); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", c.Pos, err))
			}
		}
	}
	return errors.Join(errs...)
}

// checkNamesBesideModels is CheckNames for the scenarios that vary a model. Such a scenario names a tree if it was saved with a
// real neighbour.
func (t *Trees) checkNamesBesideModels(scenarios []*run.LoadedScenario) error {
	ofModels := slices.DeleteFunc(slices.Clone(scenarios), func(sc *run.LoadedScenario) bool {
		return sc.Type() == run.TypeTree || !slices.ContainsFunc(sc.Controllers, func(c scenario.Controller) bool { return c.Tree != "" })
	})
	if len(ofModels) == 0 {
		return nil
	}
	return t.CheckNames(ofModels)
}

func (t *Trees) checkName(name string) error {
	if t.RealChoice().isNeighbour(name) {
		return nil
	}
	return t.checkProjectTree(name)
}

func (t *Trees) checkProjectTree(name string) error {
	p, err := t.project()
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
	case operator.NeighbourProfile(name) != nil:
		return fmt.Errorf("unknown tree %q: expected a checkout of %s, found none: pass --real %s=DIR, or add it to %s under real",
			name, operator.NeighbourProfile(name).Product, name, project.Name)
	case len(names) == 0:
		return fmt.Errorf("unknown tree %q: expected --trees FILE, or a %s that names it", name, project.Name)
	}
	return UnknownValue(p.Path, "tree", name, names)
}
