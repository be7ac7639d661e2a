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
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
)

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
	choices := make([]*reach, len(built.Suites))
	targets := make([]*suite.BuiltSuite, len(built.Suites))
	var changed []races.ChangedLines
	for i, s := range built.Suites {
		if choices[i], err = g.reachOf(ctx, s); err != nil {
			return nil, cmp.Or(ctx.Err(), err)
		}
		if choices[i] == nil {
			unreached++
			continue
		}
		targets[i] = s
		changed = append(changed, choices[i].lines...)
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
