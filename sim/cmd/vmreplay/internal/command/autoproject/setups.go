package autoproject

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/ask"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// prepare completes s for the scenarios that have given.operator. With onlyLoads, it builds the operator only if the
// scenarios do not load otherwise.
func (c *Checkout) prepare(ctx context.Context, o *pipeline.Options, s *scenariofiles.Selection, onlyLoads bool) error {
	kinds, needed := scenariofiles.OperatorKinds(c.Paths)
	t := &s.Trees
	if !needed && !c.lacksTree(t) {
		return nil
	}
	implied, dir := t.File+t.Binding == "", Repository()
	o.Choice.Main = t.Package
	if tree, err := t.Config(); err == nil {
		dir, o.Choice.Main = tree.Tree.Dir, ""
	} else if t.Dir != "" {
		dir = t.Dir
	}
	if dir == "" { // loading says so
		return nil
	}
	o.Dir, o.BuildProgress = dir, cmp.Or(t.Progress, o.BuildProgress)
	write := func(setups func(context.Context, *pipeline.Options, []string, string) (*setup.OperatorUnderTest, error), variant string) error {
		folder, err := c.hold(dir, fmt.Sprint(variant, kinds), valuesSuffix(o))
		if err != nil {
			return err
		}
		subject, err := setups(ctx, o, kinds, folder)
		if err != nil {
			return err
		}
		s.Setups, s.Inputs = folder, ask.Inputs(subject)
		if implied && !subject.ProjectIsCurrent() {
			t.Imply(filepath.Join(folder, setup.TreesFile), subject.TreeName(), subject.Tree)
		}
		return nil
	}
	if onlyLoads {
		if err := write(pipeline.SketchSetups, "sketch"); err != nil {
			return err
		}
		if _, err := s.Load(c.Paths); err == nil {
			return nil
		}
	}
	return write(pipeline.WriteSetups, "setups")
}

// lacksTree reports whether a scenario runs a source tree that nothing describes, in a repository with its own scenarios.
func (c *Checkout) lacksTree(t *scenariofiles.Trees) bool {
	p, err := scenariofiles.Project(".")
	return err == nil && t.Dir+t.File+t.Binding+t.Package == "" && len(p.Trees) == 0 && len(Scenarios(p)) > 0 && slices.ContainsFunc(c.Paths, needsTree)
}

// AddKinds adds the CRDs of the operator around the working directory to s, if there is one. It builds nothing, so the
// CRDs of dependencies are those that earlier runs have needed. The caller must close the result.
func AddKinds(ctx context.Context, o *pipeline.Options, s *scenariofiles.CodeSource) *Checkout {
	c := &Checkout{}
	if o.Dir = Repository(); o.Dir == "" {
		return c
	}
	folder, err := c.hold(o.Dir, "kinds", "")
	if err != nil {
		return c
	}
	p, err := pipeline.OpenForSetups(ctx, o, nil)
	if err != nil { // not every Go module has an operator
		return c
	}
	defer p.Close()
	cache, operator := filepath.Dir(folder), p.Subject.Operator
	earlier, _ := fs.Glob(os.DirFS(cache), prefixOf(o.Dir)+"*/"+history.CRDFile) // the pattern is valid
	for _, file := range earlier {
		if file = filepath.Join(cache, file); !strings.HasPrefix(file, folder) {
			operator.AddCRDFiles([]string{file})
		}
	}
	if len(operator.CRDs) > 0 && history.WriteCRDs(folder, operator.CRDs) == nil {
		s.CRDs = []string{filepath.Join(folder, history.CRDFile)}
	}
	return c
}

// checkModels explains the scenarios that use the kinds of a pack's checkout, but run the pack's model of the controller.
func checkModels(ctx context.Context, o *pipeline.Options, s *scenariofiles.Selection, paths []string) error {
	loads := func(from scenariofiles.CodeSource, path string) bool {
		_, err := from.Load([]string{path})
		return err == nil
	}
	var problems scenario.Errors
	for path, root := range scenariofiles.Documents(paths) {
		kind := controllerType(root)
		if kind == nil || !slices.Contains(scenariofiles.ControllerTypes(), kind.Value) || loads(s.CodeSource, path) {
			continue
		}
		with := s.CodeSource
		c := AddKinds(ctx, o, &with)
		if loads(with, path) {
			problems = append(problems, &scenario.Error{
				Pos: scenario.Pos{File: path, Line: kind.Line, Column: kind.Column},
				Message: fmt.Sprintf("the type %s is a built-in model, which lacks kinds that this scenario uses: to run the controller of this checkout, write {name: %s, type: %s}",
					kind.Value, operator.Process, run.TypeTree),
			})
		}
		c.Close()
	}
	return problems.OrNil()
}

// runsOperator reports whether a scenario's first controller runs the tree under test, by its type or by the name that init gives it.
func runsOperator(root *yaml.Node) bool {
	all := yamledit.Items(root, "controllers")
	if len(all) == 0 {
		return false
	}
	return yamledit.Text(all[0], "type") == run.TypeTree || yamledit.Text(all[0], "tree") == scenariofiles.OperatorTree
}

// controllerType returns the type of a scenario's first controller, or nil.
func controllerType(root *yaml.Node) *yaml.Node {
	if all := yamledit.Items(root, "controllers"); len(all) > 0 {
		return yamledit.Field(all[0], "type")
	}
	return nil
}
