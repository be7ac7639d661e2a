package search

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A parallelModel stands in for a binary whose test T has hundreds of parallel subtests, each with sequential steps. The step
// "check" of the victim fails without its step "add", and if the culprit's step "clear" comes between the two.
type parallelModel struct {
	victim, culprit string
	// stalled is the only step in which a goroutine can stall, or "".
	stalled string
	// shrinkingRuns counts the runs of schedules.
	shrinkingRuns int
}

func (m *parallelModel) run(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
	if c.Plan.Until != "" {
		m.shrinkingRuns++
	}
	r := &suite.SuiteResult{}
	isSelected := func(name string) bool {
		return c.Plan.Tests == nil || slices.Contains(c.Plan.Tests, name) || slices.Contains(c.Plan.Tests, "T"+wire.WithSubtests)
	}
	begin := func(name string, at time.Duration, parents ...string) *suite.TestRun {
		test := &suite.TestRun{Test: wire.Test{Kind: wire.GoTest, Name: name}, Parents: parents, State: wire.Passed, Start: at}
		m.stall(test, c.Plan)
		r.Tests = append(r.Tests, test)
		return test
	}
	begin("T", 0)
	var paused []*suite.TestRun
	for i := range 300 {
		if name := fmt.Sprint("T/", i); isSelected(name) {
			paused = append(paused, begin(name, 0, "T"))
		}
	}
	slices.SortStableFunc(paused, func(a, b *suite.TestRun) int { return int(a.End - b.End) })
	var taken time.Duration
	for _, test := range paused {
		test.IsParallel = true
		test.Queued = max(taken, test.End)
		taken = test.Queued + time.Millisecond
		test.Resumed = taken
		test.End = taken
		for _, step := range []string{"/clear", "/add", "/other", "/check"} {
			if isSelected(test.Name + step) {
				test.End = begin(test.Name+step, test.End, "T", test.Name).End
			}
		}
	}
	add, clearing, check := r.Test(m.victim+"/add"), r.Test(m.culprit+"/clear"), r.Test(m.victim+"/check")
	if check != nil && (add == nil || clearing != nil && add.End < clearing.End && clearing.End < check.End) {
		check.State = wire.Failed
		check.Failure = &wire.FailedAssertion{Place: wire.StackLine{File: "model.go", Line: 1}}
	}
	return r, nil
}

// stall gives a test its stalls, and sets its End.
func (m *parallelModel) stall(test *suite.TestRun, plan *suite.FaultPlan) {
	test.Sync = &wire.SyncSummary{IsParallel: len(test.Parents) > 0}
	test.End = test.Start + map[string]time.Duration{m.victim + "/add": 20 * time.Millisecond, m.victim + "/check": 500 * time.Millisecond}[test.Name]
	test.Faults = slices.Clone(plan.Faults[test.Name])
	if test.Name == m.stalled {
		place := wire.SyncPlace{Verb: wire.SyncLock, Name: "lock in clear", IsOwn: true, OnTest: true}
		test.Sync.Places = []wire.SurveyedPlace{{SyncPlace: place, Count: 1, Visits: []wire.StallSpot{{N: 1}}}}
		if given := plan.Stalls[test.Name]; given.Noise.Rate > 0 || len(given.Stalls) > 0 {
			test.Faults = append(test.Faults, engine.Fault{Point: "goroutine: lock in clear #1", Delay: 100 * time.Millisecond})
		}
	}
	for _, f := range test.Faults {
		point, _ := wire.ParseSyncPoint(f.Point)
		visit := wire.SyncVisit{SyncPlace: wire.SyncPlace{Verb: wire.SyncLock, Name: point.Name, IsOwn: true, OnTest: true}, N: point.N}
		test.Stalls = append(test.Stalls, wire.AppliedStall{SyncVisit: visit, Delay: f.Delay})
		test.End += f.Delay
	}
}

func TestHundredsOfParallelTestsShrinkToTwo(t *testing.T) {
	for name, c := range map[string]struct {
		parallelModel
		point string
	}{
		"the culprit waits behind other tests": {parallelModel{victim: "T/100", culprit: "T/237"}, wire.ParallelResume.String()},
		"the culprit stalls":                   {parallelModel{victim: "T/100", culprit: "T/103", stalled: "T/103/clear"}, "goroutine: lock in clear #1"},
	} {
		own := []string{"T", c.victim, c.victim + "/add", c.victim + "/check"}
		for _, goal := range []*races.ReportedFailure{nil, {Tests: own, Matches: func(*wire.FailedAssertion) bool { return true }}} {
			t.Run(fmt.Sprint(name, ", reported: ", goal != nil), func(t *testing.T) {
				m := c.parallelModel
				o := Options{Run: m.run, Budget: 1, Goal: goal}
				if goal != nil {
					o.Budget = ampleBudget
				}
				r := newModel(t).search(o)
				if len(r.Races) != 1 {
					t.Fatalf("want one race, got %v, %v and %v", r.Races, r.Excused, r.Unrepeatable)
				}
				race := r.Races[0]
				racestest.ExpectEqual(t, "tests", slices.Sorted(slices.Values(race.Schedule.Plan().Tests)), append(own, m.culprit, m.culprit+"/clear"))
				racestest.ExpectEqual(t, "class", race.Class, races.TestRace)
				racestest.ExpectEqual(t, "trigger", race.Trigger[0], `"`+m.culprit+`/clear" runs in parallel`)
				racestest.ExpectEqual(t, "evidence", race.Evidence, []string{`parallel tests share state: the test passes without "` + m.culprit + `/clear"`})
				racestest.ExpectEqual(t, "faults", race.Schedule.Unapplied(&suite.SuiteResult{}), []string{c.point})
				t.Log(m.shrinkingRuns, "runs")
				if m.shrinkingRuns > 48 {
					t.Errorf("the analysis has taken %d runs", m.shrinkingRuns)
				}
			})
		}
	}
}
