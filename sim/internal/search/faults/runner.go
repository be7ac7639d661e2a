package faults

import (
	"context"
	"iter"
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A WorkerSet is a set of workers that run concurrently, each one schedule at a time. The outcomes do
// not depend on the number of workers.
type WorkerSet []func(fault.Schedule) (*ScheduleOutcome, error)

// Runner returns a runner with one worker: a copy of p, in this process.
func (p *Player) Runner() WorkerSet {
	p.cachedKinds() // the copy would otherwise repeat the run that computes them
	player := *p
	player.task = nil
	player.lost = &finding.NoVerdict{} // not shared with p: the worker reports inconclusive runs in its outcomes
	player.seen, player.met, player.ran = map[string]bool{}, map[engine.Point]bool{}, map[uint64]bool{}
	player.recurring = maps.Clone(p.recurring)
	player.analyzer = p.analyzer.Clone() // the analyzer has caches, and both players run concurrently
	return WorkerSet{func(s fault.Schedule) (*ScheduleOutcome, error) { return player.PlayOne(s), nil }}
}

// Played is a schedule and its outcome.
type Played struct {
	Number   int
	Schedule fault.Schedule
	Outcome  *ScheduleOutcome
	Err      error // set instead of Outcome if the worker failed
}

// play asks the loop for the runs of numbered schedules, and yields their outcomes in order. An outcome has no trace,
// so cost says what a schedule costs. No worker is busy when the sequence ends.
func (r WorkerSet) play(t *loop.T, schedules iter.Seq2[int, fault.Schedule], cost func(fault.Schedule) int) iter.Seq[Played] {
	return func(yield func(Played) bool) {
		idle := make(chan func(fault.Schedule) (*ScheduleOutcome, error), len(r))
		for _, worker := range r {
			idle <- worker
		}
		defer func() {
			for range r {
				<-idle
			}
			close(idle)
		}()
		cases := func(yield func(loop.Case) bool) {
			for number, s := range schedules {
				run := func(loop.Case) loop.CaseResult {
					return playOn(t.Context(), idle, Played{Number: number, Schedule: s}, cost(s))
				}
				if !yield(loop.Case{World: loop.FixedWorld(run), Schedule: s}) {
					return
				}
			}
		}
		for _, result := range t.Each(cases) {
			if played, ok := result.Digest.(Played); !ok || !yield(played) {
				return
			}
		}
	}
}

// playOn waits for an idle worker, and has it run a schedule. The digest of the result is a Played, unless the run was
// aborted or its worker killed because ctx has ended.
func playOn(ctx context.Context, idle chan func(fault.Schedule) (*ScheduleOutcome, error), p Played, cost int) loop.CaseResult {
	worker, ok := <-idle
	if !ok {
		return loop.Skipped(nil)
	}
	defer func() { idle <- worker }()
	p.Outcome, p.Err = worker(p.Schedule)
	if ctx.Err() != nil && (p.Err != nil || p.Outcome.Status == string(run.Aborted)) {
		return loop.Skipped(nil)
	}
	return loop.CaseResult{Result: &run.Result{Trace: &engine.Trace{}}, Digest: p, Cost: cost}
}
