// Package treediff runs written scenarios on two revisions of a source tree with a binding, and says which of
// them a change fixes and which it breaks.
package treediff

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Result is what a change does to the scenarios. Its findings are the checks that only the working tree fails.
type Result struct {
	explore.Result
	behaviour.Comparison
}

// A comparison collects the outcomes of the scenarios.
type comparison struct {
	Result
	session *explore.Session
	// fixed, failing and passing name the scenarios that fail only on the base, on both, and on neither.
	fixed, failing, passing []string
	differences             []finding.Section
	reported                map[behaviour.Key]bool
}

// Run runs the scenarios in paths on the tree that the session selects, and on a revision of its repository. The
// binding and the scenarios are the same for both.
func Run(ctx context.Context, s *explore.Session, paths []string, repository *revision.Repository, rev revision.Revision) (*Result, error) {
	head, err := s.Selection.Plan(paths)
	if err != nil {
		return nil, err
	}
	defer head.Close()
	files, err := repository.Copy(ctx, rev)
	if err != nil {
		return nil, err
	}
	defer files.Remove()
	base, err := planBase(s.Selection, paths, files)
	if err != nil {
		return nil, fmt.Errorf("cannot run the scenarios on %s:\n%s\nName a base that builds with this binding", rev, files.Relative(err.Error()))
	}
	defer base.Close()
	c := &comparison{session: s, reported: map[behaviour.Key]bool{}}
	c.Comparison = behaviour.NewComparison(rev.Commit)
	for i := range head.Cases {
		if head.Cases[i].Runner != nil && ctx.Err() == nil {
			c.compare(&base.Cases[i], &head.Cases[i])
		}
	}
	c.summarize(files)
	return &c.Result, nil
}

// planBase plans the same cases for the copy of a revision.
func planBase(selection plan.Selection, paths []string, files *revision.Copy) (*plan.Plan, error) {
	t, err := selection.Trees.Config()
	if err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(t.Tree.Dir)
	if err != nil {
		return nil, err
	}
	selection.Trees.Warnings, selection.Trees.Folder = nil, files.Path(dir)
	return selection.Plan(paths)
}

func (c *comparison) run(of *plan.Case, seed uint64) *simrun.Result {
	return sim.Judge(c.session.T, of.Scenario, of.Variant, c.session.Reports.Options(of.Options(seed)))
}

func (c *comparison) compare(base, head *plan.Case) {
	before, after := c.run(base, c.session.Seed), c.run(head, c.session.Seed)
	if before.Status == simrun.Aborted || after.Status == simrun.Aborted {
		return
	}
	name := head.Scenario.Metadata.Name
	about := explore.SingleRun(name, head.Scenario.Pos.File, head.Variant, c.session.Seed)
	about.Findings = []findings.Finding{}
	c.Reports = append(c.Reports, about)
	broken := slices.IndexFunc(after.Checks, func(k check.Result) bool { return !k.OK && !slices.Contains(before.Failed(), k.Name) })
	switch {
	case before.Status != simrun.Judged || after.Status != simrun.Judged:
		r := map[bool]*simrun.Result{true: before, false: after}[after.Status == simrun.Judged]
		about.NoVerdict = append(about.NoVerdict, findings.NoVerdict{Status: string(r.Status), Detail: r.Detail, Schedule: fault.Schedule{}})
	case broken >= 0:
		c.broke(about, head, after, &after.Checks[broken])
	case after.Red():
		c.failing = append(c.failing, name+": "+strings.Join(after.Failed(), ", "))
	case before.Red():
		c.Fixed = append(c.Fixed, behaviour.Fixed{Title: name})
		c.fixed = append(c.fixed, name+": "+strings.Join(before.Failed(), ", "))
	default:
		c.passing = append(c.passing, name)
		c.compareEnds(base, head, before, after)
	}
}

// broke records a check that passes on the base and fails on the working tree.
func (c *comparison) broke(about *findings.Report, head *plan.Case, r *simrun.Result, failed *check.Result) {
	cause := rootcause.Cause{Check: failed.Name, Why: about.Scenario}
	f := findings.New(&findings.Evidence{
		Run: r, Check: failed, Trigger: []string{"the scenario runs as it is written"},
		Replay: "vmreplay show " + report.Quote(about.Path) + " --variant " + head.Variant + head.Flags,
		Stated: &findings.Statement{
			ID: cause.ID(), Cause: cause, Account: finding.Account{Title: "The change breaks " + about.Scenario + ": " + failed.Name + " fails"},
		},
	})
	set := findings.Set{Baseline: c.session.Options.Baseline}
	set.Add(about, f, about.Scenario)
	about.Schedules.Red, about.Findings = 1, append(about.Findings, *f)
	run := c.session.Reports.Run(r)
	c.session.Describe(&run.Result, about, f)
	c.Runs = append(c.Runs, run)
}

// compareEnds records the differences in the final state that no earlier scenario has shown.
func (c *comparison) compareEnds(base, head *plan.Case, before, after *simrun.Result) {
	isReported := func(d oracle.Difference) bool { return c.reported[behaviour.KeyOf(d)] }
	old, now := behaviour.Of(before), behaviour.Of(after)
	if old == nil || now == nil || len(slices.DeleteFunc(behaviour.Differences(old.End(), now.End(), nil), isReported)) == 0 {
		return
	}
	oldAgain, nowAgain := behaviour.Of(c.run(base, c.session.Seed+1)), behaviour.Of(c.run(head, c.session.Seed+1))
	if oldAgain == nil || nowAgain == nil {
		return
	}
	stable := slices.DeleteFunc(behaviour.Stable([2]oracle.State{old.End(), oldAgain.End()}, [2]oracle.State{now.End(), nowAgain.End()}, nil), isReported)
	for _, d := range stable {
		c.reported[behaviour.KeyOf(d)] = true
	}
	if len(stable) > 0 {
		c.Add(head.Scenario.Metadata.Name, stable)
		c.differences = append(c.differences, finding.Section{Label: "behaviour", Text: "in " + head.Scenario.Metadata.Name + ":", Details: behaviour.YAML(stable), Listing: "diff"})
	}
}

func (c *comparison) summarize(base *revision.Copy) {
	c.Summary = findings.Summarize(c.Reports)
	c.Summary.Nothing = "the change fixes " + finding.Plural(len(c.fixed), "scenario") + " and breaks none"
	c.Summary.Sections = []finding.Section{{Label: "base", Text: base.Revision.String()}}
	for _, gap := range base.Gaps() {
		c.Summary.Sections = append(c.Summary.Sections, finding.Section{Label: "missing", Text: gap})
	}
	add := func(label, text string, names []string) {
		if len(names) > 0 {
			c.Summary.Sections = append(c.Summary.Sections, finding.Section{Label: label, Text: finding.Plural(len(names), "scenario") + text, Details: names, Listing: "text"})
		}
	}
	add("fixed", ", with the checks that failed on the base", c.fixed)
	add("failing", " on both revisions", c.failing)
	c.Summary.Sections = append(c.Summary.Sections, finding.Section{Label: "passing", Text: finding.Plural(len(c.passing), "scenario") + " on both revisions"})
	c.Summary.Sections = finding.WithRole(finding.Outcome, append(c.Summary.Sections, c.differences...))
}
