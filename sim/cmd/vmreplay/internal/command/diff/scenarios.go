package diff

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/diff/reach"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A comparison collects the outcomes of written scenarios on both revisions. Its findings are the scenarios that fail on
// the working tree.
type comparison struct {
	explore.SessionResult
	behaviour.Changes
	*pair
	change *WorkingChange
	sheet  *effect.Sheet
	// fixed, failing and passing name the scenarios that fail only on the base, on both, and on neither. unjudged names
	// those that pass on the working tree, and say nothing about the base.
	fixed, failing, passing, unjudged []string
	// searched says, for each scenario that needed some, which similar schedules were tried.
	searched []string
	// warnings are about the checks and stubs that tested nothing on the working tree.
	warnings []string
	// untested holds those warnings that leave no verdict.
	untested []string
	// unaccepted counts the scenarios that fail the command.
	unaccepted int
}

// RunScenarios runs the scenarios in paths on both revisions, without a search.
func (c *WorkingChange) RunScenarios(ctx context.Context, paths []string) (*diff.DiffResult, error) {
	if err := c.openQuietly(ctx); err != nil {
		return nil, err
	}
	written, err := c.newComparison(ctx)
	if err == nil {
		err = written.run(ctx, paths)
	}
	if err != nil {
		return nil, err
	}
	replay.RequireNamed(&written.Planned, c.Named, written.leftOut)
	reach.Explain(written.sheet)
	r := written.alone()
	r.Summary.Sections = append(render.WithRole(render.Outcome, baseSections(c.Base.String(), c.files.Gaps())), r.Summary.Sections...)
	return r, nil
}

func (c *WorkingChange) newComparison(ctx context.Context) (*comparison, error) {
	sheet, err := c.newSheet(ctx)
	return &comparison{pair: &pair{}, change: c, sheet: sheet}, err
}

// run runs the scenarios in paths on both revisions.
func (c *comparison) run(ctx context.Context, paths []string) error {
	p, err := c.change.openPair(ctx, paths)
	if err != nil {
		return err
	}
	c.pair = p
	for _, planned := range p.head.cases {
		c.Planned.Plan(replay.PlannedItem(planned.Scenario, planned.Variant))
	}
	return new(loop.Loop).Do(ctx, func(t *loop.T) {
		for i := 0; i < len(p.head.cases) && !t.Stopped(); i++ {
			t.Check(c.compare(t, i))
		}
	})
}

func (c *comparison) compare(t *loop.T, i int) error {
	seed := c.change.Search.Seed
	after, err := c.head.run(i, seed)
	if err != nil || after.Status == run.Aborted {
		return err
	}
	before, _ := c.base.run(i, seed) // the scenario of a new feature need not fit the base
	allowEitherSchema(before, after)
	c.addToSheet(t, i, before, after)
	both := c.searchNearby(i, before, after)
	if both.head.Run.Status != run.Aborted {
		c.addChangedTest(i, both)
		c.addVerdict(&c.head.cases[i], both)
	}
	return nil
}

// addVerdict records whether the change breaks or fixes a scenario.
func (c *comparison) addVerdict(of *scenariofiles.PlannedRun, both replays) {
	before := both.base.Run
	after := both.head.Run
	c.warnings = append(c.warnings, replay.WarningsOf(both.head)...)
	c.untested = append(c.untested, replay.Untested(both.head)...)
	baseIsJudged := before != nil && before.Status == run.Judged
	name := of.Scenario.Metadata.Name
	if remarks := both.remarks(); len(remarks) > 0 {
		c.searched = append(c.searched, name+": "+strings.Join(remarks, "; "))
	}
	about := explore.SingleRun(name, c.path(of), of.Variant, c.change.Search.Seed)
	about.Findings = []finding.Finding{}
	c.Reports = append(c.Reports, about)
	c.Planned.Set(replay.PlannedItem(of.Scenario, of.Variant), verdict.Passed, "") // the report has its failures

	failed := slices.DeleteFunc(slices.Clone(after.Checks), func(k check.Result) bool { return k.OK })
	broken := slices.IndexFunc(failed, func(k check.Result) bool {
		return baseIsJudged && !slices.Contains(before.Failed(), k.Name) && !slices.Contains(before.UntracedChecks(), k.Name)
	})
	unexpected := slices.IndexFunc(failed, func(k check.Result) bool { return !slices.Contains(after.Scenario.Expected(of.Variant), k.Name) })
	switch {
	case after.Status != run.Judged:
		about.NoVerdict = append(about.NoVerdict, finding.NoVerdict{Status: string(after.Status), Detail: after.Detail, Schedule: fault.Schedule{}})
	case c.change.Tree != nil && before != nil && !baseIsJudged && before.Status != run.Aborted: // nothing else compares the revisions
		about.NoVerdict = append(about.NoVerdict, finding.NoVerdict{Status: string(before.Status), Detail: before.Detail, Schedule: fault.Schedule{}})
	case broken >= 0:
		c.report(about, of, both.head, &failed[broken], "The change breaks "+name)
	case baseIsJudged && differsByUntracedCheck(before, after), !after.Red() && len(after.UntracedChecks()) > 0:
		about.NoVerdict = append(about.NoVerdict, finding.NoVerdict{Status: string(untraced), Detail: explanations[untraced], Schedule: fault.Schedule{}})
	case after.Red():
		c.failing = append(c.failing, name+": "+strings.Join(after.Failed(), ", "))
		if unexpected >= 0 {
			c.report(about, of, both.head, &failed[unexpected], name+" passes on neither revision")
		}
	case both.head.UntestedFault() != nil: // neither fixed nor passing; its warning says why
	case baseIsJudged && !before.Red():
		c.passing = append(c.passing, name)
	case baseIsJudged:
		c.Fixed = append(c.Fixed, behaviour.FixedFailure{Title: name})
		c.fixed = append(c.fixed, name+": "+strings.Join(before.Failed(), ", "))
	default:
		c.unjudged = append(c.unjudged, name)
	}
}

// report records a check that fails on the working tree. Its rank does not matter, because the project has chosen the check.
func (c *comparison) report(about *finding.Report, of *scenariofiles.PlannedRun, head similar.ScenarioReplay, failed *check.Result, title string) {
	trigger := []string{"the scenario runs as it is written"}
	if head.FailsNearby() {
		trigger = head.Remarks()
	}
	cause := cause.Cause{Check: failed.Name, Why: about.Scenario}
	f := finding.New(&finding.Evidence{
		Run: head.Run, Check: failed, Trigger: trigger, Replay: c.showCommand(of),
		Stated: &finding.Statement{ID: cause.ID(), Cause: cause, Account: render.Account{Title: title + ": " + failed.Name + " fails"}},
	})
	session := *c.change.Search
	session.FailOn = consequence.Unknown
	set := finding.Set{Baseline: session.Options.Baseline}
	group, _ := set.Add(about, f, about.Scenario)
	if id, original, isSaved := ids.SavedAs(about.Scenario); isSaved { // the baseline knows the finding by that ID
		set.Attribute(group, original, id)
		f.Known, f.FormerIDs = group.Shown.Known, append(f.FormerIDs, id)
	}
	if f.Known == nil {
		c.unaccepted++
		c.Planned.Set(verdict.Item{Kind: verdict.Finding, Name: f.ID}, verdict.Failed, f.Summary()) // whatever --fail-on says
	}
	about.Schedules.Red, about.Findings = 1, append(about.Findings, *f)
	run := session.Reports.Replayed(head)
	session.Describe(&run.Result, about, f)
	c.Runs = append(c.Runs, run)
}

// alone returns the result of a command that searches nothing.
func (c *comparison) alone() *diff.DiffResult {
	r := diff.Unsearched(c.sheet, c.change.Base)
	if len(c.Reports) > 0 {
		r.Summary.Nothing = "the change fixes " + render.Plural(len(c.fixed), "scenario") + " and breaks none"
	}
	c.addTo(r)
	return r
}

// addTo adds the outcomes of the scenarios to a result, and announces their findings.
func (c *comparison) addTo(r *diff.DiffResult) {
	r.Planned.Add(&c.Planned)
	if len(c.Reports)+len(c.leftOut) == 0 {
		return
	}
	r.Reports, r.Runs = append(r.Reports, c.Reports...), slices.Concat(c.Runs, r.Runs)
	r.Fixed = append(r.Fixed, c.Fixed...)
	s, all := r.Summary, finding.Summarize(r.Reports)
	for i := range all.Findings {
		if f := &all.Findings[i]; f.Fails() && !slices.ContainsFunc(s.Findings, func(shown render.Description) bool { return shown.ID == f.ID }) {
			c.change.OnFinding(f.Render(c.change.Search.Layout))
		}
	}
	s.Searches, s.Findings, s.Scenarios, s.Schedules = all.Searches, all.Findings, all.Scenarios, all.Schedules
	s.Sections = append(s.Sections, c.sections()...)
	r.RequireTested(c.untested)
	if c.unaccepted > 0 {
		s.Remarks = slices.Insert(s.Remarks, 0, fmt.Sprintf("%d of the project's %s failed", c.unaccepted, render.Plural(len(c.Reports), "scenario")))
		s.Next = slices.Insert(s.Next, 0, "make the failing scenarios pass; if the new behaviour is intended, edit them, or run vmreplay init for those that it recorded")
	}
	if len(c.warnings) > 0 {
		s.Remarks = append(s.Remarks, "the scenarios have "+render.Plural(len(c.warnings), "warning"))
	}
	if len(c.leftOut) > 0 {
		s.Remarks = append(s.Remarks, render.Plural(len(c.leftOut), "scenario")+" did not run")
	}
}

func (c *comparison) sections() (all []render.Section) {
	add := func(label, text string, names []string) {
		if len(names) > 0 {
			all = append(all, render.Section{Label: label, Text: render.Plural(len(names), "scenario") + text, Details: names, Listing: "text"})
		}
	}
	add("fixed", ", with the checks that failed on the base", c.fixed)
	add("failing", " on both revisions", c.failing)
	add("passing", " here, without a verdict on the base", c.unjudged)
	add("nearby", " with similar schedules", c.searched)
	add(render.LabelNotRun, " of another program, or recorded with other arguments", c.leftOut)
	if len(c.warnings) > 0 {
		all = append(all, render.Section{Label: "warnings", Text: "vmreplay run --strict fails on these", Details: c.warnings, Listing: "text"})
	}
	all = append(all, render.Section{Label: "passing", Text: render.Plural(len(c.passing), "scenario") + " on both revisions"})
	return render.WithRole(render.Outcome, all)
}
