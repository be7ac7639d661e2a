package racegate

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
)

// run returns either a result or an error.
func (g *gate) run(ctx context.Context, s *suite.BuiltSuite, c suite.Invocation) (*suite.SuiteResult, error) {
	return runWith(ctx, g.options.Runner, s, c)
}

func runWith(ctx context.Context, run suite.CaseRunner, s *suite.BuiltSuite, c suite.Invocation) (*suite.SuiteResult, error) {
	r, err := analysis.RunOnce(ctx, s, run, c)
	if err == nil && r == nil {
		return nil, context.Canceled
	}
	return r, err
}

// A runLog holds the runs of a comparison that several questions need, and tells the user how a long comparison is getting on.
type runLog struct {
	// withoutFaults holds the runs without faults, and sites the sites of each race that has been run.
	withoutFaults map[plainRunKey]*suite.SuiteResult
	sites         map[*races.Race][]faultSite

	// mu guards the other fields, because the workers of a search count their runs.
	mu sync.Mutex
	// step says what the comparison is doing, runs counts the runs of the whole comparison, and saidAt is the time of its last line.
	step   string
	runs   int
	saidAt time.Time
}

// A plainRunKey names a suite and some of its tests. It has no names for all tests.
type plainRunKey struct {
	suite *suite.BuiltSuite
	tests string
}

func newRunLog() *runLog {
	return &runLog{withoutFaults: map[plainRunKey]*suite.SuiteResult{}, sites: map[*races.Race][]faultSite{}, saidAt: time.Now()}
}

// progressInterval is how long a comparison may work without a line of output.
const progressInterval = 15 * time.Second

func (l *runLog) beginStep(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.step = fmt.Sprintf(format, args...)
}

func (l *runLog) countRun(progress io.Writer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.runs++
	if time.Since(l.saidAt) >= progressInterval {
		l.saidAt = time.Now()
		console.Say(progress, fmt.Sprintf("%s; the comparison has made %s", l.step, render.Plural(l.runs, "run")))
	}
}

// runCounted is the suite.CaseRunner of all runs of a comparison.
func (j *suiteJudge) runCounted(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
	defer j.log.countRun(j.options.Stderr)
	return j.options.Runner(ctx, c)
}

func (j *suiteJudge) searchOptions() search.Options {
	return search.Options{Run: j.runCounted, Jobs: j.options.Jobs}
}

// runRace runs the schedule of a race. Its last test then also fails for a data race, if the race is one.
func (j *suiteJudge) runRace(ctx context.Context, s *suite.BuiltSuite, race *races.Race) (*suite.SuiteResult, error) {
	return runWith(ctx, symptom.RunnerFor(s, race, j.runCounted), s, s.Case(race.Schedule.Seed, race.Schedule.Plan()))
}

// withSites finds the sites of a race's faults, which costs one run at the first call.
func (j *suiteJudge) withSites(ctx context.Context, s *suite.BuiltSuite, race *races.Race) (seenRace, error) {
	if _, isKnown := j.log.sites[race]; !isKnown && len(race.Schedule.Faults()) > 0 {
		r, err := j.runRace(ctx, s, race)
		if err != nil {
			return seenRace{}, err
		}
		j.log.sites[race] = sitesIn(s.Module, r.Tests...)
	}
	return seenRace{race, j.log.sites[race]}, nil
}

// runWithoutFaults runs the tests of a schedule without any bad luck, once, and surveys their goroutines.
func (j *suiteJudge) runWithoutFaults(ctx context.Context, s *suite.BuiltSuite, of races.Schedule) (*suite.SuiteResult, error) {
	plan := races.Schedule{Entries: of.Entries}.WithoutFaults().Plan()
	plan.SurveysStalls = true
	return j.runOnce(ctx, s, plan)
}

// plainRun runs all tests of a suite without faults, once.
func (j *suiteJudge) plainRun(ctx context.Context, s *suite.BuiltSuite) (*suite.SuiteResult, error) {
	return j.runOnce(ctx, s, &suite.FaultPlan{KeepsPassed: true})
}

func (j *suiteJudge) runOnce(ctx context.Context, s *suite.BuiltSuite, plan *suite.FaultPlan) (_ *suite.SuiteResult, err error) {
	key := plainRunKey{s, fmt.Sprintf("%q", plan.Tests)}
	if j.log.withoutFaults[key] == nil {
		j.log.withoutFaults[key], err = runWith(ctx, j.runCounted, s, s.Case(s.Seed, plan))
	}
	return j.log.withoutFaults[key], err
}
