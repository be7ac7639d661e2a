// Package diff wires up "vmreplay diff". It runs the project's scenarios and specs on two revisions, and then has package
// internal/diff generate further cases. All of them answer on one effect.Sheet.
package diff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/diff"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/diff/reach"
	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// DefaultBudget is the default number of schedules per scenario.
const DefaultBudget = campaign.QuickBudget

// A WorkingChange is the difference between the working tree and a revision of its repository. The caller must close it.
type WorkingChange struct {
	*pipeline.Options
	Repository *revision.Repository
	Base       revision.Revision
	// Tree is the tree that the user has described, for example with a binding. If it is nil, the operator is discovered.
	Tree *project.Tree
	// Suites, if set, are the only packages whose tests run. Env is the user's environment, by default that of the process.
	Suites, Env []string
	// Named holds the values of --scenarios.
	Named []string
	// SuiteBuild is how Prove builds the package of a suite's finding.
	SuiteBuild launch.Options

	revisions
}

// ProjectScenarios returns the files of the project's scenarios and saved findings.
func (c *WorkingChange) ProjectScenarios() (files []string, _ error) {
	dir := "."
	if c.Tree == nil {
		dir = cmp.Or(c.Dir, dir)
	}
	p, err := scenariofiles.Project(dir)
	if err != nil {
		return nil, err
	}
	repository := cmp.Or(c.Dir, autoproject.Repository(), dir)
	for _, path := range scenariofiles.ScenariosOf(p, repository) {
		if entries, err := os.ReadDir(path); err == nil && !slices.ContainsFunc(entries, isVisible) {
			continue
		}
		sources, err := packs.Simulator().Sources(path)
		if err != nil {
			return nil, err
		}
		for _, source := range sources {
			files = append(files, source.Path())
		}
	}
	return append(files, workspace.SavedFindings(p, repository)...), nil
}

func isVisible(e os.DirEntry) bool { return !strings.HasPrefix(e.Name(), ".") }

func nameOf(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }

// Run compares the revisions, with what the author has written first: the scenarios, the specs, and then generated cases.
func (c *WorkingChange) Run(ctx context.Context, scenarios []string) (*diff.DiffResult, error) {
	if err := c.Cover.Check(); err != nil {
		return nil, err
	}
	c.OnNotice(render.Notice{Topic: render.Base, Text: c.Base.String()})
	if err := c.open(ctx, c.Options); err != nil {
		return nil, err
	}
	for _, gap := range c.files.Gaps() {
		c.OnNotice(render.Notice{Topic: render.Missing, Text: gap})
	}
	if c.operator != nil && c.Search.Selection.Trees.RealChoice().IsAny() {
		c.OnNotice(render.Notice{Topic: render.Warning, Text: "the real neighbours run only in the project's scenarios, and the fakes in the cases that diff adds"})
	}
	var written *comparison
	var err error
	if c.operator == nil {
		written, err = c.compareWritten(ctx, scenarios)
	} else {
		c.operator.Head.Clock.Pause(func() { written, err = c.compareWritten(ctx, scenarios) })
	}
	if err == nil && ctx.Err() == nil {
		err = c.compareSpecs(ctx, written.sheet)
	}
	if err != nil {
		return nil, err
	}
	defer reach.Explain(written.sheet)
	var result *diff.DiffResult
	if c.operator != nil && c.unusable == nil && ctx.Err() == nil {
		result, c.unusable = c.operator.Search(written.sheet)
	}
	switch {
	case c.unusable != nil:
		return c.withoutOperator(written, len(scenarios) > 0)
	case result == nil && c.operator != nil && ctx.Err() == nil: // the change cannot affect the operator, as that of a comment
		result = written.alone()
		result.Planned.Set(diff.SearchOfChange, verdict.Passed, "")
		return result, nil
	case result == nil:
		return written.alone(), nil
	}
	written.addTo(result)
	return result, nil
}

// compareWritten compares the scenarios, which no time limit ends.
func (c *WorkingChange) compareWritten(ctx context.Context, scenarios []string) (*comparison, error) {
	written, err := c.newComparison(ctx)
	mayHaveScenarios := len(scenarios) > 0 || c.Tree != nil
	if err == nil && c.unusable == nil && mayHaveScenarios {
		err = written.run(ctx, scenarios)
	}
	if _, isBuild := errors.AsType[*checkout.BuildError](err); isBuild || errors.Is(err, errOnBase) {
		c.unusable, err = err, nil
	}
	if err != nil {
		return nil, err
	}
	return written, nil
}

func (c *WorkingChange) compareSpecs(ctx context.Context, sheet *effect.Sheet) error {
	o := specs.Options{
		T: c.Search.T, Root: c.Repository.Root, Base: c.files, Suites: c.Suites, Seed: c.Search.Seed, Jobs: c.Search.Jobs,
		Clock: campaign.NewClock(c.Search.For), Env: c.Env, Progress: c.BuildProgress, OnNotice: c.OnNotice,
	}
	if c.operator != nil {
		o.Clock = c.operator.Head.Clock
	}
	return specs.Compare(ctx, o, sheet)
}

// withoutOperator returns what scenarios and specs have shown of an operator that cannot be discovered or built, or the reason
// if they have shown nothing.
func (c *WorkingChange) withoutOperator(written *comparison, hasScenarios bool) (*diff.DiffResult, error) {
	if shown := written.sheet.Report(); len(written.Reports)+len(shown.Tests)+len(shown.Examples)+shown.Lines.Ran == 0 {
		return nil, c.whyNothingRan(written.sheet)
	}
	result := diff.Unsearched(written.sheet, c.Base)
	gap := effect.Gap{Text: "the search could not run"}
	if c.operator == nil && c.Tree == nil && !hasScenarios { // a library of controllers has specs, but no main function
		gap.Details = strings.Split(c.unusable.Error(), "\n")
	} else {
		result.Unsaved = c.unusable // it fails the command after the rest is reported
	}
	result.AddGap(gap)
	written.addTo(result)
	return result, nil
}

// whyNothingRan returns c.unusable. A library of controllers has only specs, so its error also says why those have not run.
func (c *WorkingChange) whyNothingRan(sheet *effect.Sheet) error {
	err := c.unusable
	if c.operator != nil || c.Tree != nil {
		return err
	}
	for _, gap := range sheet.Gaps {
		lines := append([]string{gap.Text}, gap.Details...)
		err = fmt.Errorf("%w\n%s", err, strings.Join(lines, "\n  "))
	}
	return err
}
