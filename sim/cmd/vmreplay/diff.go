package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/diff"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	comparison "github.com/vmreplay/vmreplay/sim/internal/diff"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

const diffHelp = `diff shows what the working tree changes, compared with the git revision BASE. The default is
the merge base with the default branch. It needs no configuration, and only reads the
repository. Uncommitted and untracked files are part of the change.

It answers for each changed function: the function behaves differently, with the smallest
example; or it ran, with no difference seen; or it did not run, and needs some input. The cases
are the project's scenarios, its envtest specs, and histories that aim at the changed lines.
Each case that reaches the change runs on the base too, and so do the new and edited tests.

It also lets the new operator take over from the old one, and reports pods that restart, writes
that are refused, objects that the new CRDs reject or prune, and children that are left
behind. It searches the changed code for bugs, and reports those that are new or fixed.

A scenario of the project that fails here always fails the command. With --scenarios, diff runs
nothing else.

--prove checks a fix. It runs only the scenarios or findings that it names, and passes only if
each is red on the base, because a check saw the bug, and green here, also with longer delays.
See docs/guides/diff.md.

Exit codes: 0 no new finding, 1 a failing scenario, a new or edited test that fails, a new
finding, an upgrade hazard or no proof, 2 bad input or a revision that does not build, 3 no
verdict. With --fail-on, a finding or hazard of a lower rank does not count. A difference fails
the command only with --fail-on-difference, or with --fail-on-behaviour if it is in objects. An
untested change fails it only with --min-changed-lines.`

// diffOptions are the flags of diff that try does not have.
type diffOptions struct {
	*pipeline.Options
	format    string
	accept    []string
	scenarios []string
	prove     []string
	suites    []string
	required  comparison.Requirements
	save      string
}

func diffCommand(a *cli.App) *cobra.Command {
	o := &diffOptions{Options: tryOptions(a)}
	c := &cobra.Command{
		Use:   "diff [BASE] [-- ARGS]",
		Short: "show what each changed function does now, and whether a test guards it",
		Long:  diffHelp,
		Example: `  vmreplay diff
  vmreplay diff HEAD~1 --prove vmreplay/scenarios/secret-deleted.yaml
  vmreplay diff --min-changed-lines 80 --save
  vmreplay diff v1.4.0 --rollback
  vmreplay diff --format summary --report github
  vmreplay diff HEAD~1 --tree . --package ./pkg/controller --binding binding_test.go --scenarios scenarios`,
	}
	takesOperator(c, o.Options, &o.Upgrade.From, func() error { return diffRevisions(a, c, o) })
	a.SearchFlags(c, o.Search, diff.DefaultBudget, &o.format)
	cli.BaselineFlag(c, o.Search)
	cli.FailOnFlag(c, o.Search, true)
	a.TreeFlags(c, &o.Search.Selection)
	f := c.Flags()
	a.SourceFlags(f, &o.Search.Selection.CodeSource)
	f.StringVar(&o.Dir, "dir", "", "the operator's folder (default: the working directory)")
	f.BoolVar(&o.Upgrade.Rollback, "rollback", false, "also let the base take over again after the upgrade")
	f.StringSliceVar(&o.accept, "accept", nil, "the `ID` of a finding that is intended, such as a restart; so is the trailer "+finding.AcceptTrailer+" of a commit")
	f.BoolVar(&o.required.SameObjects, "fail-on-behaviour", false, "exit with 1 if any input gives other objects than on the base")
	f.BoolVar(&o.required.SameBehaviour, "fail-on-difference", false, "exit with 1 for any difference from the base, also in requeues, calls, events or crashes")
	percentFlag(f, "min-changed-lines", "exit with 1 unless this `percent` of the changed lines ran", func(percent float64) { o.required.MinChangedLines = percent })
	f.StringVar(&o.save, "save", "", "write each difference into this `folder`, as a scenario that is green here and red on the base; without a folder, use "+scenariofiles.DefaultScenarios+" and keep the findings too")
	f.StringArrayVar(&o.scenarios, "scenarios", nil, "a scenario file or folder to run on both revisions, instead of the project's scenarios and the search; may be repeated")
	f.StringArrayVar(&o.prove, "prove", nil, "the file, folder or name of a `scenario`, or the ID or file of a finding, that must be red on the base and green here; may be repeated")
	f.StringSliceVar(&o.suites, "suites", nil, "the only `packages` whose tests run, without a budget, such as ./internal/...; or none (default: those near the change)")
	f.IntVar(&o.Search.Histories, "histories", 0, historiesUsage)
	f.Uint64Var(&o.Search.Seed, "seed", 1, cli.SeedUsage)
	f.Lookup("for").Usage = "stop after this time for each revision, not counting the builds"
	a.VerbosityFlags(f, "do not print progress or the names of written files", cli.VerboseOperator)
	return c
}

func diffRevisions(a *cli.App, c *cobra.Command, o *diffOptions) error {
	if err := o.Search.Selection.Trees.RealChoice().Check(); err != nil {
		return err
	}
	if c.Flags().Changed("prove") {
		return proveScenarios(a, c, o)
	}
	if _, err := os.Stat(o.Search.Baseline); o.Search.Baseline != "" && err != nil {
		return fmt.Errorf("--baseline: expected a baseline file, found none at %s: vmreplay try --update-baseline writes one, and --accept needs none", o.Search.Baseline)
	}
	if o.save == usualFolder {
		o.save = autoproject.ScenariosFolder(o.Dir)
		o.Search.Saves = o.Search.Out == ""
	}
	if o.save != "" {
		if err := wholefile.CheckFolder(o.save); err != nil {
			return fmt.Errorf("--save: %w", err)
		}
	}
	write, err := prepareTry(a, c, o.Options, o.format)
	if err != nil {
		return err
	}
	a.HideRuns(o.Options)
	a.Screen.AnswerFirst = true
	ctx, stop := a.UntilSignal()
	defer stop()
	change, err := o.change(ctx)
	if err != nil {
		return err
	}
	defer change.Close()
	change.Suites, change.Env = o.suites, a.Scratch.UserEnviron()
	run := change.Run
	if len(o.scenarios) > 0 {
		run = change.RunScenarios
		change.Named = o.scenarios
	}
	if len(o.scenarios) == 0 {
		if o.scenarios, err = change.ProjectScenarios(); err != nil {
			return err
		}
	}
	if change.Repository.IsCheckedOut(ctx, change.Base) {
		fmt.Fprintf(a.Screen.Out, "nothing to compare: the working tree is %s. vmreplay diff HEAD~1 shows what its last commit does\n", render.OnOneLine(change.Base.String()))
		if run = change.RunScenarios; len(o.scenarios) == 0 {
			return concludeUnchanged(a, o, change.Base, write)
		}
	}
	accepted, err := finding.Accepted(ctx, o.accept, change.Repository, change.Base, func(text string) { o.OnNotice(render.Notice{Topic: render.Warning, Text: text}) })
	if err != nil {
		return err
	}
	o.Search.Options.Baseline = append(o.Search.Options.Baseline, accepted...)
	result, err := run(ctx, o.scenarios)
	if err != nil {
		return diffError(ctx, a, err)
	}
	a.Screen.Withdraw(result.Withdrawn)
	answer := o.answer(result, a.Verbose)
	result.Summary.Sections = append(result.Summary.Sections, finding.Unused(accepted, result.Reports)...)
	defer annotateNeverRan(a, result.NeverRan(), result.Runs)
	o.Search.Reports.Files = o.Search.Reports.Files.WithMarkdown(result.Summary.WriteMarkdown)
	return a.ConcludeOnScreen(o.Search, result.SessionResult, ctx.Err() != nil, o.writer(write, result.Changes, answer))
}

// concludeUnchanged ends a comparison of the base with itself, in a project without scenarios. It passes, because the equal code
// proves that nothing differs.
func concludeUnchanged(a *cli.App, o *diffOptions, base revision.Revision, write func(io.Writer, *explore.SessionResult) error) error {
	empty := &explore.SessionResult{Reports: []*finding.Report{}, Summary: finding.Summarize(nil)}
	empty.Require("the working tree is the base", verdict.Passed, "")
	answer := effect.NewSheet(&coverage.ChangedCode{}).Report()
	return a.ConcludeSearch(o.Search, empty, false, o.writer(write, behaviour.NewChanges(base.Commit), answer))
}

// usualFolder is the value of diff's --save if the user names no folder. No argument of a process can contain it.
const usualFolder = "\x00"

// withBareSave returns the arguments with a value for a --save of diff that has none. The flag parser knows only flags that always
// take the next argument and flags that never do, and --save FOLDER must keep working.
func withBareSave(root *cobra.Command, args []string) []string {
	args = append([]string{}, args...) // to cobra, nil would mean the arguments of the process
	if c, _, err := root.Find(args); err != nil || c.Name() != "diff" {
		return args
	}
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		hasValue := i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
		if args[i] == "--save" && !hasValue {
			args[i] += "=" + usualFolder
		}
	}
	return args
}

// diffError ends a comparison that has no answer. It first prints the findings and warnings that have waited for that answer.
func diffError(ctx context.Context, a *cli.App, err error) error {
	a.Screen.Reveal()
	if ctx.Err() != nil { // the signal has killed a build
		return a.Interrupted("the results are incomplete")
	}
	return a.SearchError(err)
}

// boundTree returns the tree with a binding that the flags or the project select, or nil for an operator that try runs.
func (o *diffOptions) boundTree() (*project.Tree, error) {
	trees := &o.Search.Selection.Trees
	if trees.Dir == "" && trees.Binding != "" {
		trees.Dir = cmp.Or(o.Dir, ".")
	}
	p, err := scenariofiles.Project(".")
	if err != nil {
		return nil, err
	}
	chosen := trees.Dir+trees.File+trees.Package != "" || len(o.scenarios) > 0 && len(p.Trees) > 0
	chosen = chosen || len(trees.RealChoice().Names()) > 0 || diff.NamesForeignTree(p, o.prove)
	if !chosen && (o.Dir != "" || len(p.Trees) == 0 || slices.ContainsFunc(p.Trees, func(t project.Tree) bool { return t.Main != nil })) {
		return nil, nil
	}
	return trees.ConfigOfCheckout(cmp.Or(o.Dir, "."))
}

// change returns the repository of the operator or the tree, with the revision to compare it with.
func (o *diffOptions) change(ctx context.Context) (c *diff.WorkingChange, err error) {
	o.Search.Selection.Trees.Context = ctx
	c = &diff.WorkingChange{Options: o.Options}
	if c.Tree, err = o.boundTree(); err != nil {
		return nil, err
	}
	dir := cmp.Or(o.Dir, ".")
	if c.Tree != nil {
		dir = c.Tree.Tree.Dir
	}
	if c.Repository, err = revision.Open(ctx, dir); err != nil {
		return nil, err
	}
	c.Base, err = c.Repository.Resolve(ctx, o.Upgrade.From)
	return c, err
}
