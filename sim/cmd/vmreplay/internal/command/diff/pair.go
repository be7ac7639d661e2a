package diff

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A pair holds the same scenarios, planned for the base and for the working tree.
type pair struct {
	base, head side
	files      *revision.Copy
	// leftOut holds the files of the selected scenarios that neither revision runs.
	leftOut []string
	// packNames holds the names of a pack's scenarios, by their temporary files.
	packNames map[string]string
	closers   []func()
}

// errOnBase marks an error with which no scenario can run on the base.
var errOnBase = errors.New("cannot run the scenarios")

// openPair builds both revisions for the scenarios that args name. Closing the change closes the pair.
func (c *WorkingChange) openPair(ctx context.Context, args []string) (*pair, error) {
	p := &pair{base: side{session: c.Search, files: c.files}, head: side{session: c.Search}, files: c.files, packNames: map[string]string{}}
	c.closers = append(c.closers, p.close)
	if c.Tree != nil { // both revisions get the same binding
		p.head.selection, p.base.selection = c.Search.Selection, c.Search.Selection
	} else if err := p.selectOperator(c); err != nil {
		return nil, err
	}
	return p, p.build(ctx, c, args)
}

// onBase returns the folder that the base has in place of one of the working tree. A tree in another repository is the same
// for both revisions, and so is one that the base lacks, unless it is the tree under test.
func (p *pair) onBase(c *WorkingChange, dir string) string {
	earlier := p.files.Path(userfile.Absolute(dir))
	isUnderTest := c.Tree != nil && userfile.Absolute(dir) == userfile.Absolute(c.Tree.Tree.Dir)
	if entries, _ := os.ReadDir(earlier); len(entries) == 0 && !isUnderTest {
		return dir
	}
	return earlier
}

func (p *pair) close() {
	for _, release := range slices.Backward(p.closers) {
		release()
	}
}

// selectOperator selects the operator that was discovered in each revision.
func (p *pair) selectOperator(c *WorkingChange) error {
	head, base := c.operator.Head, c.operator.Base
	s := head.Scratch.Selection()
	s.CRDs, s.Deprecations = c.Search.Selection.CRDs, c.Search.Selection.Deprecations
	if len(s.CRDs)+len(head.Subject.Project.CRDs) == 0 && len(head.Subject.Operator.CRDs) > 0 {
		s.CRDs = []string{filepath.Join(head.Scratch.Dir, history.CRDFile)}
	}
	s.Trees.RealChoice().Share(&c.Search.Selection.Trees)
	p.head.selection, p.base.selection = s, s
	p.base.selection.Trees = base.Scratch.Selection().Trees
	// The scenarios keep their own processes, because they may have other handlers and arguments than the search.
	p.head.selection.Trees.Shared, p.base.selection.Trees.Shared = nil, nil
	return errors.Join(p.head.install(head, base), p.base.install(base, head))
}

// build loads the scenarios from the working tree, and builds both revisions unless no scenario needs them.
func (p *pair) build(ctx context.Context, c *WorkingChange, args []string) error {
	paths, err := p.resolve(c, args)
	if err != nil {
		return err
	}
	p.base.selection.Trees.RealChoice().Share(&p.head.selection.Trees)
	p.base.selection.Trees.Revision = func(dir string) string { return p.onBase(c, dir) }
	if err := p.writeSetups(ctx, c, paths); err != nil {
		return err
	}
	loaded, err := p.head.selection.Load(paths)
	if err != nil {
		return err
	}
	paths = nil
	for _, sc := range loaded {
		if p.applies(sc) {
			paths = append(paths, sc.Pos.File)
		}
	}
	if len(paths) > 0 {
		if err := p.plan(&p.head, paths); err != nil {
			return err
		}
		p.base.selection.Trees.Warnings = nil
		if err := p.plan(&p.base, paths); err != nil {
			return fmt.Errorf("%w on %s:\n%s\nName a base that builds, also with the binding if there is one", errOnBase, c.Base, p.files.Relative(err.Error()))
		}
	}
	for _, sc := range loaded {
		if !slices.ContainsFunc(p.head.cases, func(k scenariofiles.PlannedRun) bool { return k.Scenario.Pos.File == sc.Pos.File }) {
			p.leftOut = append(p.leftOut, sc.Pos.File)
		}
	}
	return nil
}

// applies reports whether a scenario can run the discovered operator. Other arguments may change the behaviour that init
// has recorded.
func (p *pair) applies(sc *run.LoadedScenario) bool {
	if p.head.operator == nil {
		return true
	}
	subject := p.head.operator.Subject
	origin, _ := generated.AuthorOf(sc.Pos.File) // the file has just been read
	hasOtherArgs := origin == generated.Generated && len(subject.Choice.Args) > 0
	return p.runsOnlyKnownTrees(sc) && !hasOtherArgs && !workspace.IsOfOtherProgram(subject, sc.Pos.File)
}

// runsOnlyKnownTrees reports whether a scenario runs the discovered operator, and no other tree but its companions and the
// real neighbours. The operator may be one of those neighbours.
func (p *pair) runsOnlyKnownTrees(sc *run.LoadedScenario) bool {
	subject, folders := p.head.operator.Subject, p.head.selection.Trees.RealChoice().Folders()
	own := *sc.Scenario
	own.Controllers = slices.DeleteFunc(slices.Clone(sc.Controllers), func(c scenario.Controller) bool { return folders[c.Tree] != "" })
	isNeighbourItself := slices.ContainsFunc(sc.Controllers, func(c scenario.Controller) bool {
		return folders[c.Tree] != "" && userfile.RealPath(userfile.Absolute(folders[c.Tree])) == subject.Operator.Dir
	})
	return isNeighbourItself || subject.RunsOperator(&run.LoadedScenario{Scenario: &own})
}

func (p *pair) plan(s *side, paths []string) error {
	planned, err := s.selection.Plan(paths)
	if err != nil {
		return err
	}
	p.closers = append(p.closers, planned.Close)
	s.cases = slices.DeleteFunc(planned.Cases, func(c scenariofiles.PlannedRun) bool { return c.Runner == nil })
	return nil
}

// resolve replaces the names of the project's and the pack's scenarios with their files.
func (p *pair) resolve(c *WorkingChange, args []string) ([]string, error) {
	paths, err := autoproject.ResolveAmong(args, c.ProjectScenarios)
	if err != nil {
		return nil, err
	}
	for i, arg := range paths {
		if _, err := os.Stat(arg); err == nil || filepath.Base(arg) != arg || filepath.Ext(arg) == ".yaml" {
			continue // loading reports a missing file
		}
		if paths[i], err = p.packFile(c, arg); err != nil {
			return nil, err
		}
	}
	return paths, nil
}

// packFile writes the pack's scenario with a name. Its error suggests the project's scenarios too.
func (p *pair) packFile(c *WorkingChange, name string) (string, error) {
	own, err := c.ProjectScenarios()
	if err != nil {
		return "", err
	}
	var names []string
	for _, path := range own {
		names = append(names, nameOf(path))
	}
	if head := p.head.operator; head != nil && head.Subject.Operator.Profile != nil {
		for _, sc := range head.Subject.Operator.ProfileScenarios() {
			if names = append(names, sc.Name); sc.Name == name {
				if err := checkPackFitsBase(sc, p.base.operator.Subject.Operator); err != nil {
					return "", err
				}
				path, err := head.Pack.Write(sc)
				p.packNames[path] = name
				return path, err
			}
		}
	}
	written, err := autoproject.OpenNeighbourScenario(&p.head.selection.Trees, name)
	if err != nil {
		return "", err
	}
	if written != nil {
		p.closers = append(p.closers, written.Close)
		p.packNames[written.Paths[0]] = name
		return written.Paths[0], nil
	}
	if len(names) == 0 {
		return name, nil // it may be the folder of the built-in scenarios
	}
	return "", scenariofiles.UnknownValue("expected a file, a folder or a name", "scenario", name, names)
}

// path returns the argument by which other commands find the scenario of a case.
func (p *pair) path(c *scenariofiles.PlannedRun) string {
	if name, ofPack := p.packNames[c.Scenario.Pos.File]; ofPack {
		return name
	}
	return c.Scenario.Pos.File
}

// showCommand returns the command that prints the run of a case on the working tree.
func (p *pair) showCommand(c *scenariofiles.PlannedRun) string {
	command := "vmreplay show " + shellword.Quote(p.path(c))
	if p.head.operator == nil { // otherwise the flags name temporary files
		command += " --variant " + c.Variant + c.Flags
	} else {
		command += p.head.selection.Trees.RealChoice().Flags()
	}
	if seed := p.head.session.Seed; seed != 1 {
		command += fmt.Sprint(" --seed ", seed)
	}
	return command
}
