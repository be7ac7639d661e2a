package faults

import (
	"context"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Query asks Drive for the search of one scenario. Only Setting and Simulate are required.
type Query struct {
	Setting  Setting
	Simulate Simulator
	// Options configure the search. Drive sets their Found, and with a Meter their Progress.
	Options Options
	// For limits the real time of the search; 0 means no limit.
	For     time.Duration
	Workers Workers

	// Task makes the search part of that task, beside the other tasks of its loop. Without a task, the search has its own loop.
	Task *loop.T
	// Course is set if the search is one of a series that a task gives the scenario.
	Course *Course
	// Journals record the outcomes, and return those of an earlier search.
	Journals *Journals
	// Recall returns workers that pass a schedule on to the given ones only if the schedule has not run elsewhere.
	Recall func(*Player, WorkerSet) WorkerSet

	// Meter is called when the schedules begin to run. It returns functions that show the progress and the end of the search.
	Meter func() (show func(SearchProgress), done func())
	// Found receives each finding as soon as the finding is shrunk, with the search that can save it.
	Found func(*Search, *finding.Finding)
	// Lacks, if set, is called before the search if the binaries lack some capabilities.
	Lacks func(capability.MissingSet)
}

// A WorkerError reports that a search could not run its schedules, so its result is unknown.
type WorkerError struct{ error }

func (e WorkerError) Unwrap() error { return e.error }

// Drive searches a scenario for faults. It runs the scenario without faults, starts the workers, opens the journal, and
// runs schedules until the budget is used, the time is up or ctx ends. A search that ends early still has a report.
func Drive(ctx context.Context, q *Query) (*finding.Report, error) {
	ctx, release := stop.After(ctx, q.For)
	defer release()
	player, err := q.Open(ctx)
	if err != nil && (stop.Aborted(ctx) || q.Task != nil && q.Task.Stopped()) {
		q.Journals.keep()
		return q.Setting.unsearchedReport(), nil
	} else if err != nil {
		return nil, err
	}
	if q.Lacks != nil && len(player.missing) > 0 {
		q.Lacks(player.missing)
	}
	runner, closeRunner, err := q.startWorkers(ctx, player)
	if err != nil {
		return nil, err
	}
	defer closeRunner()
	if q.Recall != nil {
		runner = q.Recall(player, runner)
	}
	if q.Journals != nil {
		journal, err := q.Journals.open(player)
		if err != nil {
			return nil, err
		}
		defer journal.Forget()
		runner = journal.Runner(runner)
	}

	s := NewSearch(player, runner, q.Options)
	if q.Found != nil {
		s.o.Found = func(f *finding.Finding) { q.Found(s, f) }
	}
	if q.Meter != nil {
		var done func()
		s.o.Progress, done = q.Meter()
		defer done()
	}
	if q.Task == nil {
		_, err = s.Do(ctx)
	} else {
		err = s.runIn(q.Task, q.Course)
	}
	if err != nil {
		return nil, WorkerError{err}
	}
	if ctx.Err() != nil {
		q.Journals.keep()
	}
	return s.report, nil
}

// Open runs the scenario without further faults, and returns its player, for a caller that chooses the schedules itself.
// The player's runs are abandoned at the last stage of ctx: see package stop.
func (q *Query) Open(ctx context.Context) (*Player, error) {
	setting := q.Setting
	if original := setting.Tree; original != nil {
		setting.Tree = new(*original)
		setting.Tree.Runner = func(set string) (run.Runner, error) {
			run, err := original.Runner(set)
			return stop.Runner(ctx, run), err
		}
	}
	return Open(q.Task, setting, q.Simulate)
}

// unsearchedReport returns the report of a search that was stopped during its run without faults.
func (s *Setting) unsearchedReport() *finding.Report {
	r := s.emptyReport(&Options{Budget: 1, Depth: 1, Shard: 1, Shards: 1}, finding.PCT{Depth: 1})
	r.Interrupted = true
	return r
}

// emptyReport returns the report of a search before its first schedule. Its lists are not nil, because JSON shows them.
func (s *Setting) emptyReport(o *Options, pct finding.PCT) *finding.Report {
	return &finding.Report{
		Scenario: s.Scenario.Metadata.Name, Path: s.Scenario.Pos.File, Variant: s.Variant, Product: s.Scenario.Product(), Flags: s.flags(), Module: s.module(),
		Seed: s.Seed, Budget: o.Budget, Depth: o.Depth, Bound: s.Bound.String(), IsBoundStrict: !s.AwaitsRetries,
		Shards: []int{o.Shard}, Of: o.Shards, PCT: pct,
		NeverApplied: []string{}, Findings: []finding.Finding{}, NoVerdict: []finding.NoVerdict{},
		Coverage: finding.SearchCoverage{
			PerturbedPoints: []string{}, Decisions: []string{}, Rules: []string{}, States: []string{}, Judged: []string{}, NeverJudged: []string{}, NeverReached: []string{},
		},
	}
}
