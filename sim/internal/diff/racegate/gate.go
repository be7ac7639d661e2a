package racegate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A gate is the state of one call of Search.
type gate struct {
	options gotest.Options
	limits  findings.Limits
	change  *change
	// listed holds the suites that the user's arguments select. It is empty if only their build can tell which those are.
	listed launch.SuiteListing
}

// Search searches the tests that reach the change since o.Base, and asks that revision about each finding.
func Search(ctx context.Context, o gotest.Options, l findings.Limits) (*summary.SearchText, error) {
	c, err := openChange(ctx, o.Base)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), fmt.Errorf("--base: %w", err))
	}
	defer c.base.Remove()
	g := &gate{options: o, limits: l, change: c}
	if o.Command == nil {
		if g.listed, err = launch.ListSuites(ctx, o.Options); err != nil {
			return nil, cmp.Or(ctx.Err(), err)
		}
	}
	if len(g.listed.Suites) == 0 {
		return g.search(ctx, o.Args, 0)
	}
	var reached []string
	for _, s := range g.listed.Suites {
		if len(c.filesReaching(s, slices.Concat(o.Args, o.Env))) > 0 {
			reached = append(reached, s.ImportPath)
		}
	}
	if len(reached) == 0 {
		return g.withoutSearch(ctx), nil
	}
	given := goargs.Parse(o.Args)
	return g.search(ctx, slices.Concat(given.Except(), reached, given.Rest), len(g.listed.Suites)-len(reached))
}

// withoutSearch returns the outcome of a change that none of the listed suites reaches.
func (g *gate) withoutSearch(ctx context.Context) *summary.SearchText {
	here := userfile.Absolute(".")
	j := &g.options.Judging
	collector := findings.NewCollector(j, &suite.BuiltSuite{Dir: here, Module: suite.ModuleOf(here)})
	g.describe(collector, len(g.listed.Suites), "suite")
	collector.NoteNotRun(g.listed.NotRun)
	return summary.OfSearch(findings.Conclude(ctx, j, []*findings.SuiteCollector{collector}))
}

// search builds the suites of some arguments, which leave out a number of unreached suites, and judges the change by them.
func (g *gate) search(ctx context.Context, args []string, unreached int) (*summary.SearchText, error) {
	built, release, err := gotest.BeginSearch(ctx, g.options, g.limits, args)
	if err != nil {
		return nil, err
	}
	defer release()
	if len(g.listed.Suites) > 0 { // args name only the reached suites
		built.NotRun = g.listed.NotRun
	}
	choices := make([]choice, len(built.Suites))
	targets := make([]*suite.BuiltSuite, len(built.Suites))
	var changed []races.ChangedLines
	for i, s := range built.Suites {
		if choices[i], err = g.choose(ctx, s); err != nil {
			return nil, cmp.Or(ctx.Err(), err)
		}
		targets[i] = choices[i].target
		changed = append(changed, choices[i].lines...)
		if targets[i] == nil {
			unreached++
		}
	}
	noun := "suite"
	if slices.ContainsFunc(targets, func(s *suite.BuiltSuite) bool { return s != nil }) {
		noun = "other suite"
	}
	g.describe(built.Collectors[0], unreached, noun)
	reports, err := built.Run(ctx, targets, changed)
	if err != nil {
		return nil, err
	}
	for i, report := range reports {
		if report == nil {
			continue
		}
		collector := built.Collectors[i]
		collector.NoteChange(choices[i].reason)
		j := &suiteJudge{gate: g, head: built.Suites[i], suiteChange: choices[i].suiteChange, report: report, isAccepted: collector.Accepts, note: collector.NoteChange}
		origins, err := j.judge(ctx)
		if err != nil {
			return nil, err
		}
		collector.SetOrigins(origins)
	}
	return built.Conclude(ctx, reports), nil
}

// describe names the base, and counts the suites that are not searched.
func (g *gate) describe(collector *findings.SuiteCollector, unreached int, noun string) {
	text := fmt.Sprintf("the change since %s has %s", g.change.base.Revision, render.Plural(len(g.change.files), "file"))
	if unreached > 0 {
		text += ", and reaches no test of " + render.Plural(unreached, noun)
	}
	collector.NoteChange(text)
	for _, gap := range g.change.base.Gaps() {
		collector.NoteChange("the base lacks " + gap)
	}
}
