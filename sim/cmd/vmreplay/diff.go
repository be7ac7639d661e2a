package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/compare"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/command/diff"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/explore/replay"
	"github.com/vmreplay/vmreplay/sim/internal/explore/treediff"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/findings/baseline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/search"
)

const diffHelp = `diff shows what the working tree changes, compared with the git revision BASE. The default is
the merge base with the default branch. It needs no configuration, and only reads the
repository. Uncommitted and untracked files are part of the change.

It runs the same histories on both revisions and shows how the resulting objects differ.
It lets the new operator take over from the old one, and reports pods that restart, writes
that are refused, objects that the new CRDs reject or prune, and children that are left
behind. It searches the changed code for bugs, and reports those that are new or fixed.

For a tree with a binding, it runs the scenarios of --scenarios or vmreplay.yaml on both
revisions, and reports which of them the change fixes or breaks. See docs/guides/diff.md.

Exit codes: 0 no new finding, 1 a new finding or an upgrade hazard, 2 bad input or a
revision that does not build, 3 no verdict. With --fail-on, a finding or hazard of a lower
rank does not count.`

// diffOptions are the flags of diff that try does not have.
type diffOptions struct {
	*pipeline.Options
	format          string
	accept          []string
	scenarios       []string
	failOnBehaviour bool
}

func (a *app) diffCommand() *cobra.Command {
	o := &diffOptions{Options: a.tryOptions()}
	c := &cobra.Command{
		Use:   "diff [BASE] [-- ARGS]",
		Short: "show what a change does to running clusters, and which bugs it adds or fixes",
		Long:  diffHelp,
		Example: `  vmreplay diff
  vmreplay diff v1.4.0 --rollback
  vmreplay diff --format summary --report github
  vmreplay diff HEAD~1 --tree . --package ./pkg/controller --binding binding_test.go --scenarios scenarios`,
	}
	takesOperator(c, o.Options, &o.Upgrade.From, func() error { return a.diff(c, o) })
	a.searchFlags(c, o.Search, diff.DefaultBudget, &o.format)
	failOnFlag(c, o.Search)
	a.treeFlags(c, &o.Search.Selection)
	f := c.Flags()
	a.sourceFlags(f, &o.Search.Selection.Source)
	f.StringVar(&o.Dir, "dir", "", "the operator's folder (default: the working directory)")
	f.BoolVar(&o.Upgrade.Rollback, "rollback", false, "also let the base take over again after the upgrade")
	f.StringSliceVar(&o.accept, "accept", nil, "the `ID` of a finding that is intended, such as a restart; so is the trailer "+baseline.AcceptTrailer+" of a commit")
	f.BoolVar(&o.failOnBehaviour, "fail-on-behaviour", false, "exit with 1 if any input gives other objects than on the base")
	f.StringArrayVar(&o.scenarios, "scenarios", nil, "a scenario file or folder to run on a tree with a binding; may be repeated")
	f.IntVar(&o.Search.Histories, "histories", 0, historiesUsage)
	f.Uint64Var(&o.Search.Seed, "seed", 1, seedUsage)
	f.Lookup("for").Usage = "stop after this time for each revision, not counting the builds"
	for _, name := range []string{"resume", "update-baseline", "real"} {
		f.Lookup(name).Hidden = true
	}
	a.verbosityFlags(f, "do not print progress or the names of written files", verboseOperator)
	return c
}

func (a *app) diff(c *cobra.Command, o *diffOptions) error {
	for _, name := range []string{"resume", "update-baseline", "real"} {
		if c.Flags().Changed(name) {
			return fmt.Errorf("--%s does not apply to diff: see vmreplay diff --help", name)
		}
	}
	if _, err := os.Stat(o.Search.Baseline); o.Search.Baseline != "" && err != nil {
		return fmt.Errorf("--baseline: expected a baseline file, found none at %s: vmreplay try --update-baseline writes one, and --accept needs none", o.Search.Baseline)
	}
	write, err := a.prepareTry(c, o.Options, o.format)
	if err != nil {
		return err
	}
	a.hideRuns(o.Options)
	ctx, stop := a.untilSignal()
	defer stop()
	o.Search.Selection.Trees.Context = ctx
	bound, err := o.boundTree()
	if err != nil {
		return err
	}
	repository, rev, err := o.base(ctx, bound)
	if err != nil {
		return err
	}
	if repository.IsCheckedOut(ctx, rev) {
		fmt.Fprintf(a.screen.Out, "nothing to compare: the working tree is %s. vmreplay diff HEAD~1 shows what its last commit does\n", onOneLine(rev.String()))
		empty := &explore.Result{Reports: []*search.Report{}, Summary: search.Summarize(nil)}
		return o.writer(write, behaviour.NewComparison(rev.Commit))(a.out, empty)
	}
	accepted, err := baseline.Accepted(ctx, o.accept, repository, rev, func(text string) { o.OnNotice(notice.Notice{Topic: notice.Warning, Text: text}) })
	if err != nil {
		return err
	}
	o.Search.Options.Baseline = append(o.Search.Options.Baseline, accepted...)
	result, err := o.run(ctx, repository, rev, bound != nil)
	if err != nil {
		return a.searchError(err)
	}
	if o.failOnBehaviour && len(result.Differences) > 0 {
		result.Shortfall = max(result.Shortfall, replay.Failed)
	}
	result.Summary.Sections = append(result.Summary.Sections, baseline.Unused(accepted, result.Reports)...)
	if bound != nil && o.format == "table" {
		for i := range result.Summary.Findings {
			o.OnFinding(result.Summary.Findings[i].Render(a.layout()))
		}
	}
	defer a.annotateNeverRan(result.NeverRan, result.Runs)
	o.Search.Reports.Files = o.Search.Reports.Files.WithMarkdown(result.Summary.WriteMarkdown)
	return a.concludeOnScreen(o.Search, result.Result, ctx.Err() != nil, o.writer(write, result.Comparison))
}

// writer returns the writer of the result. It is write, unless the format is JSON, which has the comparison too.
func (o *diffOptions) writer(write func(io.Writer, *explore.Result) error, c behaviour.Comparison) func(io.Writer, *explore.Result) error {
	if o.format != "json" {
		return write
	}
	return func(w io.Writer, r *explore.Result) error {
		return report.WriteJSON(w, struct {
			behaviour.Comparison
			Reports []*search.Report `json:"reports"`
		}{c, r.Reports})
	}
}

// boundTree returns the tree with a binding that the flags or the project select, or nil for an operator that try runs.
func (o *diffOptions) boundTree() (*project.Tree, error) {
	trees := &o.Search.Selection.Trees
	if trees.Dir == "" && trees.Binding != "" {
		trees.Dir = cmp.Or(o.Dir, ".")
	}
	p, err := plan.Project(".")
	if err != nil {
		return nil, err
	}
	chosen := trees.Dir+trees.File+trees.Package != "" || len(o.scenarios) > 0
	if !chosen && (o.Dir != "" || len(p.Trees) == 0 || slices.ContainsFunc(p.Trees, func(t project.Tree) bool { return t.Main != nil })) {
		return nil, nil
	}
	if len(o.scenarios) == 0 && p.Path != "" {
		o.scenarios = slices.Concat(p.Scenarios, plan.SavedFindings(p))
	}
	return trees.Config()
}

// base returns the repository of the operator or the tree, and the revision to compare it with.
func (o *diffOptions) base(ctx context.Context, bound *project.Tree) (*revision.Repository, revision.Revision, error) {
	dir := cmp.Or(o.Dir, ".")
	if bound != nil {
		dir = bound.Tree.Dir
	}
	repository, err := revision.Open(ctx, dir)
	if err != nil {
		return nil, revision.Revision{}, err
	}
	rev, err := repository.Resolve(ctx, o.Upgrade.From)
	return repository, rev, err
}

func (o *diffOptions) run(ctx context.Context, repository *revision.Repository, rev revision.Revision, bound bool) (*compare.Result, error) {
	if !bound {
		return diff.Run(ctx, o.Options, repository, rev)
	}
	r, err := treediff.Run(ctx, o.Search, o.scenarios, repository, rev)
	if err != nil {
		return nil, err
	}
	return &compare.Result{Result: &r.Result, Comparison: r.Comparison}, nil
}
