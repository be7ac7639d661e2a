package analysis

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// A SuiteRunner starts the runs of one suite for the tasks of a loop. Rounds, probes, analyses and replays have no other way
// to run a test, so every run gets its bound here, and every abandoned run is counted here.
type SuiteRunner struct {
	Suite *suite.BuiltSuite
	run   suite.CaseRunner
	// hasOvertime is set for the runner of a FailureAnalysis: see stop.WithOvertime.
	hasOvertime bool
	// purpose, if set, is charged with the time of each run.
	purpose races.KindName
	*runnerState
}

// A runnerState is what a runner shares with those that Through derives from it.
type runnerState struct {
	// Fatal names the tests that hang, crash or are too slow without faults. Only the run of a schedule includes them.
	Fatal []string
	// maxWork is the suite.FaultPlan.MaxWork of one pass through the tests. It is 0 until BoundBy is called.
	maxWork   int
	abandoned []abandonedRun
	// spent holds the cost of each purpose. The workers of the loop write it.
	spent   map[races.KindName]races.KindYield
	spentMu sync.Mutex
}

type abandonedRun struct {
	// result identifies the run, whose result a task may ask for twice.
	result *suite.SuiteResult
	// isAccountedFor reports that the report mentions this run elsewhere.
	isAccountedFor bool
}

// A run may do maxGrowth times the work of the reference run, and extraWork on top. The extra work lets a control run wait
// out its patience beside a controller that writes in a hot loop.
const maxGrowth, extraWork = 5, 300_000

// NewRunner returns the runner of a suite.
func NewRunner(s *suite.BuiltSuite, run suite.CaseRunner) *SuiteRunner {
	return &SuiteRunner{Suite: s, run: run, runnerState: &runnerState{spent: map[races.KindName]races.KindYield{}}}
}

// RunOnce makes one run for a caller that is no task of a loop. The result is nil if ctx has ended.
func RunOnce(ctx context.Context, s *suite.BuiltSuite, run suite.CaseRunner, c suite.Invocation) (r *suite.SuiteResult, err error) {
	err = (&loop.Loop{Jobs: 1}).Do(ctx, func(t *loop.T) { r = NewRunner(s, run).One(t, c) })
	return r, err
}

// Through returns a runner with the same bound and the same counts, whose runs go through a wrapper.
func (s *SuiteRunner) Through(wrap func(suite.CaseRunner) suite.CaseRunner) *SuiteRunner {
	return &SuiteRunner{Suite: s.Suite, run: wrap(s.run), runnerState: s.runnerState}
}

// For returns a runner whose runs Spent lists under a purpose.
func (s *SuiteRunner) For(purpose races.KindName) *SuiteRunner {
	charged := *s
	charged.purpose = purpose
	return &charged
}

// Spent returns the cost of each purpose. The loop must have ended.
func (s *SuiteRunner) Spent() map[races.KindName]races.KindYield { return s.spent }

func (s *SuiteRunner) charge(r *suite.SuiteResult) {
	if s.purpose == "" || r == nil {
		return
	}
	s.spentMu.Lock()
	defer s.spentMu.Unlock()
	cost := s.spent[s.purpose]
	cost.Runs++
	cost.Took += r.Took
	s.spent[s.purpose] = cost
}

func (s *SuiteRunner) withOvertime() *SuiteRunner {
	extended := s.For(races.OfAnalyses)
	extended.hasOvertime = true
	return extended
}

// BoundBy lets the later runs do a few times the work of one that has had a verdict. Until the first call, runs have only
// the bound that package execute gives each single test.
func (s *SuiteRunner) BoundBy(reference *suite.SuiteResult) {
	s.maxWork = max(s.maxWork, maxGrowth*reference.Work+extraWork)
}

// One makes one run. It returns nil if the search has ended.
func (s *SuiteRunner) One(t *loop.T, c suite.Invocation) *suite.SuiteResult {
	return s.ResultOf(t, t.One(s.Case(t, c)))
}

// Reference is like One, for a run without faults that has more tests than the bound allows for. It widens the bound.
func (s *SuiteRunner) Reference(t *loop.T, c suite.Invocation) *suite.SuiteResult {
	r := s.ResultOf(t, t.One(s.boundedCase(t, c, 0)))
	if r != nil && r.HasVerdict() {
		s.BoundBy(r)
	}
	return r
}

// Case returns the case with which a task asks the loop for a run. ResultOf gives that run's result.
func (s *SuiteRunner) Case(t *loop.T, c suite.Invocation) loop.Case {
	return s.boundedCase(t, c, s.maxWork*(1+len(c.Plan.Later)))
}

func (s *SuiteRunner) boundedCase(t *loop.T, c suite.Invocation, maxWork int) loop.Case {
	c.Plan.MaxWork = maxWork
	if c.Plan.Until == "" {
		c.Plan.Skipped = s.Fatal
	}
	limit := t.Context()
	if !s.hasOvertime {
		limit = stop.WithoutOvertime(limit)
	}
	return loop.Case{World: loop.FixedWorld(func(loop.Case) loop.CaseResult {
		ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
		defer cancel()
		defer stop.OnAbort(limit, cancel)()
		r, err := s.run(ctx, c)
		s.charge(r)
		if err != nil || r.Ending == suite.Interrupted {
			return loop.Skipped(err)
		}
		wasInterrupted := errors.Is(t.Context().Err(), context.Canceled) || ctx.Err() != nil
		if wasInterrupted && !r.HasVerdict() { // the signal may have killed the binary, which then seems to have hung
			return loop.Skipped(nil)
		}
		return loop.CaseResult{Result: &run.Result{Status: run.Judged, Trace: &engine.Trace{}}, Digest: r, Cost: costOf(r)}
	})}
}

// costOf returns what the loop charges for a run. An abandoned run pays for all its work, so that its kind waits for the others.
func costOf(r *suite.SuiteResult) int {
	if !r.HasVerdict() {
		return loop.CostOf(loop.SuiteStart, max(r.Operations, r.Work))
	}
	return loop.CostOf(loop.SuiteStart, r.Operations)
}

// ResultOf returns nil if the case has not run to its end.
func (s *SuiteRunner) ResultOf(t *loop.T, ran loop.CaseResult) *suite.SuiteResult {
	t.Check(ran.Err)
	r, _ := ran.Digest.(*suite.SuiteResult)
	if r != nil && !r.HasVerdict() && s.indexOfAbandoned(r) < 0 {
		s.abandoned = append(s.abandoned, abandonedRun{result: r})
	}
	return r
}

func (s *SuiteRunner) indexOfAbandoned(r *suite.SuiteResult) int {
	return slices.IndexFunc(s.abandoned, func(known abandonedRun) bool { return known.result == r })
}

// AccountFor leaves a run without a verdict out of Abandoned, because the caller reports it.
func (s *SuiteRunner) AccountFor(r *suite.SuiteResult) {
	if i := s.indexOfAbandoned(r); i >= 0 {
		s.abandoned[i].isAccountedFor = true
	}
}

// Abandoned sums up the runs without a verdict.
func (s *SuiteRunner) Abandoned() (sum races.AbandonedRuns) {
	for _, lost := range s.abandoned {
		if lost.isAccountedFor {
			continue
		}
		sum.Count++
		if sum.Count == 1 {
			sum.First = "got stuck" + describeDuring(lost.result) + ": " + lost.result.Detail
		}
	}
	return sum
}

// describeDuring names the tests that were running at the end of a run, after a space. It returns "" if none was.
func describeDuring(r *suite.SuiteResult) string {
	var names []string
	for _, test := range r.Unfinished {
		names = append(names, strconv.Quote(test.Name))
	}
	switch {
	case names == nil:
		return ""
	case r.Probe != nil:
		return " during a probe of " + strings.Join(names, " and ")
	}
	return " during " + strings.Join(names, " and ")
}
