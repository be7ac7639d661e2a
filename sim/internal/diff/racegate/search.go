package racegate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
)

// A gatedSuite is a suite that the change reaches.
type gatedSuite struct {
	*reach
	// head is the suite of the working tree, and position its index among the built suites.
	head      *suite.BuiltSuite
	position  int
	collector *findings.SuiteCollector
	// ledger is nil unless a later command may continue the plan.
	ledger *memory.Store
	judge  *suiteJudge
	report *races.SuiteReport
	// origins holds what the base says about the races of the report, by their IDs.
	origins map[string]findings.RaceOrigin
}

// isNew reports whether the base lacks a race.
func (s *gatedSuite) isNew(race *races.Race) bool {
	origin, isJudged := s.origins[race.ID]
	return isJudged && origin.Kind == finding.Introduced
}

// hasNoObjection reports whether every failure that the search has seen is excused, accepted or old.
func (s *gatedSuite) hasNoObjection() bool {
	r := s.report
	objects := func(race *races.Race) bool {
		isAdvice := race.Advice != "" || race.Schedule.Probe != nil
		return !isAdvice && !s.origins[race.ID].IsOld() && !s.collector.Accepts(race)
	}
	unexplained := slices.Concat(r.Broken, r.Retried, r.Unsettled, r.Unrepeatable, r.OutsideTests)
	return r.NoVerdict == "" && r.Stuck == 0 && len(unexplained) == 0 && !slices.ContainsFunc(r.Races, objects)
}

// search builds the suites of some arguments, which leave out a number of unreached suites, and judges the change by them.
func (g *gate) search(ctx context.Context, args []string, unreached int) (*summary.SearchText, error) {
	if err := g.acceptTrailers(ctx); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	built, release, err := gotest.BeginSearch(ctx, g.options, g.limits, args)
	if err != nil {
		return nil, err
	}
	defer release()
	if len(g.listed.Suites) > 0 { // args name only the reached suites
		built.NotRun = g.listed.NotRun
	}
	suites, plans, err := g.reachedSuites(ctx, built)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	noun := "suite"
	if len(suites) > 0 {
		noun = "other suite"
	}
	g.describe(built.Collectors[0], unreached+len(built.Suites)-len(suites), noun)
	g.noteTestsLeftOut(built.Collectors[0], built.Suites)
	if err := g.runPlans(ctx, built, suites, plans); err != nil {
		return nil, err
	}
	reports := make([]*races.SuiteReport, len(built.Suites))
	for _, s := range suites {
		g.nameChangedLines(ctx, s)
		s.collector.SetOrigins(s.origins)
		s.collector.NoteInherited(s.report, g.change.base.Revision.String())
		reports[s.position] = s.report
	}
	for _, gap := range g.gaps {
		built.Collectors[0].NoteGap(gap)
	}
	return built.Conclude(ctx, reports), nil
}

// reachedSuites returns the built suites that the change reaches, and what the search needs for their plans.
func (g *gate) reachedSuites(ctx context.Context, built *gotest.BuiltSearch) (suites []*gatedSuite, _ *gotest.ChangePlans, _ error) {
	plans := &gotest.ChangePlans{Changes: map[*suite.BuiltSuite]*races.Change{}, Ledgers: map[*suite.BuiltSuite]*memory.SearchMemory{}}
	for i, head := range built.Suites {
		r, err := g.reachOf(ctx, head)
		if err != nil {
			return nil, nil, err
		}
		if r == nil {
			continue
		}
		if plans.Changes[head], err = g.changeOf(ctx, head, r); err != nil {
			return nil, nil, err
		}
		s := &gatedSuite{reach: r, head: head, position: i, collector: built.Collectors[i], ledger: g.openLedger(head)}
		if s.ledger != nil {
			plans.Ledgers[head] = s.ledger.Memory
		}
		suites = append(suites, s)
	}
	return suites, plans, nil
}

// runPlans runs the plan of each suite, and asks the base about the findings. --for bounds both together.
func (g *gate) runPlans(ctx context.Context, built *gotest.BuiltSearch, suites []*gatedSuite, plans *gotest.ChangePlans) error {
	began := time.Now()
	onBase := ctx
	if limit := g.limits.For; limit > 0 { // like an analysis, a comparison may take the overtime
		var release func()
		onBase, release = stop.After(ctx, limit+stop.Overtime(limit))
		defer release()
	}
	targets := make([]*suite.BuiltSuite, len(built.Suites))
	for _, s := range suites {
		targets[s.position] = s.head
		s.judge = g.newJudge(s.head, s.suiteChange, s.collector.Accepts)
		defer s.judge.close()
	}
	built.Bases = baseFilters(onBase, suites)
	reports, err := built.Run(ctx, targets, plans)
	if err != nil {
		return err
	}
	for _, s := range suites {
		s.report = reports[s.position]
		if s.origins, err = s.judge.judge(onBase, s.report); err != nil {
			return err
		}
		g.closeLedger(s)
	}
	if spare, isDue := spareLimits(g.limits, suites, time.Since(began)); isDue && len(suites) > 0 && ctx.Err() == nil {
		return g.searchFurther(ctx, onBase, built, suites, spare)
	}
	return nil
}

// baseFilters lets the searches of some suites ask the base before they analyse a failure.
func baseFilters(ctx context.Context, suites []*gatedSuite) map[*suite.BuiltSuite]races.BaseFilter {
	filters := map[*suite.BuiltSuite]races.BaseFilter{}
	for _, s := range suites {
		filters[s.head] = s.judge.baseFilter(ctx)
	}
	return filters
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
