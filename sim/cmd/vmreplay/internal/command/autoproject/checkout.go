// Package autoproject lets run, gate and the other commands that take scenarios work in an operator's repository without a
// project file. It writes the files that init would into the user's cache.
package autoproject

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A Checkout is what a command runs. The caller must close it.
type Checkout struct {
	// Paths are the scenario files and folders.
	Paths []string
	// Unrated is the folder of the pack's scenarios if some of them are among Paths, and do not say what this revision is
	// expected to fail. Otherwise it is "".
	Unrated string
	held    []io.Closer
}

// Close lets the cache remove the files.
func (c *Checkout) Close() {
	for _, folder := range c.held {
		folder.Close()
	}
}

// Open makes s run the program of the checkout that contains the working directory, or that --tree names. args are the
// user's paths, or names of the scenarios of the project or of a pack; none means all of those. o holds the settings of try.
func Open(ctx context.Context, o *pipeline.Options, s *scenariofiles.Selection, args []string) (*Checkout, error) {
	return open(ctx, o, s, args, false)
}

// Inspect is Open for a command that loads the scenarios, and does not run them.
func Inspect(ctx context.Context, o *pipeline.Options, s *scenariofiles.Selection, args []string) (*Checkout, error) {
	return open(ctx, o, s, args, true)
}

func open(ctx context.Context, o *pipeline.Options, s *scenariofiles.Selection, args []string, onlyLoads bool) (*Checkout, error) {
	args, err := Resolve(args)
	if err != nil {
		return nil, err
	}
	s.Trees.RealChoice().Adopt()
	if err := s.Trees.RealChoice().Check(); err != nil {
		return nil, err
	}
	if err := readValues(o, &s.Trees); err != nil {
		return nil, err
	}
	named := &Checkout{}
	if args, err = named.writePackScenarios(s, args); err != nil {
		named.Close()
		return nil, err
	}
	c, err := openResolved(ctx, o, s, args, onlyLoads)
	if err != nil {
		named.Close()
		return nil, err
	}
	c.held = append(c.held, named.held...)
	return c, nil
}

func openResolved(ctx context.Context, o *pipeline.Options, s *scenariofiles.Selection, args []string, onlyLoads bool) (*Checkout, error) {
	if s.WithPack {
		if err := checkWithPack(s, args); err != nil {
			return nil, err
		}
	}
	c, err := openPack(ctx, o, s, args)
	if err != nil {
		return nil, err
	}
	if p, err := scenariofiles.Project("."); err == nil && len(args) == 0 { // the command reports the error
		c.Paths = append(c.Paths, Scenarios(p)...)
	}
	if err = c.prepare(ctx, o, s, onlyLoads); err == nil {
		err = checkValuesApply(o, &s.Trees)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// openPack changes nothing if no pack knows the checkout, if the user has described a tree, or if args need none.
func openPack(ctx context.Context, o *pipeline.Options, s *scenariofiles.Selection, args []string) (*Checkout, error) {
	c := &Checkout{Paths: args}
	dir, known := find(s)
	if known == nil {
		return c, nil
	}
	var names []string
	for _, sc := range known.Scenarios() {
		names = append(names, sc.Name)
	}
	ofPack := func(arg string) bool { return !userfile.Exists(arg) && slices.Contains(names, arg) }
	for _, arg := range args {
		if near := nearest.Word(arg, names); near != "" && near != arg && !userfile.Exists(arg) && filepath.Base(arg) == arg {
			return nil, nearest.Unknown("unknown scenario", arg, names)
		}
	}
	wantsAll := len(args) == 0 || s.WithPack
	if wantsAll {
		args = slices.DeleteFunc(slices.Clone(args), ofPack)
	}
	usesPack := wantsAll || slices.ContainsFunc(args, ofPack)
	if !usesPack && !slices.ContainsFunc(args, needsTree) {
		return c, checkModels(ctx, o, s, args)
	}
	withVerdicts := len(s.Trees.As) > 0
	folder, err := c.hold(dir, strconv.FormatBool(withVerdicts), valuesSuffix(o))
	if err != nil {
		return nil, err
	}
	o.Dir, o.Keep = dir, folder
	if err := export(ctx, o, args, wantsAll, withVerdicts); err != nil {
		c.Close()
		return nil, err
	}
	s.Trees.Dir, s.Trees.File = scenariofiles.OperatorTree, filepath.Join(folder, setup.TreesFile)
	c.Paths = nil
	if usesPack && !withVerdicts {
		c.Unrated = workspace.ScenariosIn(folder)
	}
	for _, arg := range args {
		if ofPack(arg) {
			arg = filepath.Join(workspace.ScenariosIn(folder), arg+".yaml")
		} else if len(s.CRDs) == 0 {
			s.CRDs = []string{filepath.Join(folder, history.CRDFile)}
		}
		c.Paths = append(c.Paths, arg)
	}
	if wantsAll {
		c.Paths = slices.Insert(c.Paths, 0, workspace.ScenariosIn(folder))
		if len(s.CRDs) == 0 && len(scenariofiles.ScenariosOf(&project.File{}, dir)) > 0 {
			s.CRDs = []string{filepath.Join(folder, history.CRDFile)}
		}
	}
	return c, nil
}

// find returns the checkout and its profile, or nil if the flags or a project file say what to run.
func find(s *scenariofiles.Selection) (dir string, _ *operator.Profile) {
	t := &s.Trees
	selectsModel := s.Controller != "" && s.Controller != run.TypeTree
	if t.File+t.Binding+t.Package != "" || len(t.RealChoice().Names()) > 0 || selectsModel {
		return "", nil
	}
	if p, err := scenariofiles.Project("."); err != nil || len(p.Trees) > 0 { // the command reports the error
		return "", nil
	}
	if t.Dir != "" {
		return t.Dir, operator.ProfileOf(t.Dir)
	}
	return OfPack()
}

// OfPack returns the checkout around the working directory and its profile, which is nil if no pack knows the checkout.
func OfPack() (dir string, _ *operator.Profile) {
	return operator.ProfileAround(userfile.Absolute("."))
}

// needsTree reports whether a path has a scenario that runs a source tree. A saved finding comes with its own.
func needsTree(path string) bool {
	for file, root := range scenariofiles.Documents([]string{path}) {
		if runsOperator(root) && !ids.IsSaved(strings.TrimSuffix(filepath.Base(file), ".yaml")) {
			return true
		}
	}
	return false
}

// hold returns the folder of a checkout in the cache. It outlasts the command, whose replay commands name it.
func (c *Checkout) hold(dir, variant, suffix string) (string, error) {
	root, err := diskcache.Root()
	if err != nil {
		return "", err
	}
	folder := filepath.Join(root, diskcache.Checkouts, fmt.Sprintf("%s%.4x%s", prefixOf(dir), sha256.Sum256([]byte(variant)), suffix))
	var held io.Closer
	if err = os.MkdirAll(folder, 0o700); err == nil { // an installation may hold Secrets
		held, err = diskcache.Hold(folder)
	}
	if err != nil {
		return "", fmt.Errorf("expected a writable cache for the files that the scenarios need: %w: set XDG_CACHE_HOME", err)
	}
	c.held = append(c.held, held)
	return folder, nil
}

// prefixOf returns how the names of a checkout's folders in the cache begin.
func prefixOf(dir string) string {
	return fmt.Sprintf("%.4x-", sha256.Sum256([]byte(userfile.Absolute(dir))))
}

// export discovers the program, and saves the pack's scenarios with their CRDs and trees in the folder o.Keep.
// Unless wantsAll is set, it leaves out the scenarios that args do not name, because saving all takes longer than a run.
func export(ctx context.Context, o *pipeline.Options, args []string, wantsAll, withVerdicts bool) error {
	p, err := pipeline.Open(ctx, o, pipeline.Role{})
	if err != nil {
		return err
	}
	defer p.Close()
	for i, sc := range p.Subject.Operator.ProfileScenarios() {
		// The first scenario brings the CRDs and trees, which the user's own files need too.
		if i > 0 && !wantsAll && !slices.ContainsFunc(args, func(arg string) bool { return mayName(arg, sc.Name) }) {
			continue
		}
		if withVerdicts && sc.WithVerdicts != nil {
			sc.Text = sc.WithVerdicts
		}
		if _, err := p.Pack.Write(sc); err != nil {
			return err
		}
	}
	if !wantsAll {
		return nil
	}
	return p.Folders.RemoveOutdated()
}

// mayName reports whether an argument is the name of a pack's scenario, or may be the path of its saved file.
func mayName(arg, name string) bool { return strings.TrimSuffix(filepath.Base(arg), ".yaml") == name }
