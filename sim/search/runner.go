package search

import (
	"context"
	"iter"
	"maps"
	"sync"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Runner is a set of workers that run concurrently, each one schedule at a time. The outcomes do
// not depend on the number of workers.
type Runner []func(fault.Schedule) (*Outcome, error)

// Runner returns a runner with one worker: a copy of p, in this process.
func (p *Player) Runner() Runner {
	p.cachedKinds() // the copy would otherwise repeat the run that computes them
	player := *p
	player.lost = &NoVerdict{} // not shared with p: the worker reports inconclusive runs in its outcomes
	player.seen, player.met, player.ran = map[string]bool{}, map[engine.Point]bool{}, map[uint64]bool{}
	player.recurring = maps.Clone(p.recurring)
	player.analyzer = p.analyzer.Clone() // the analyzer has caches, and both players run concurrently
	return Runner{func(s fault.Schedule) (*Outcome, error) { return player.PlayOne(s), nil }}
}

// Played is a schedule and its outcome.
type Played struct {
	Number   int
	Schedule fault.Schedule
	Outcome  *Outcome
	Err      error // set instead of Outcome if the worker failed
}

// abandoned reports whether the run was aborted, or its worker killed, because ctx has ended.
func (p *Played) abandoned(ctx context.Context) bool {
	return ctx.Err() != nil && (p.Err != nil || p.Outcome.Status == string(simrun.Aborted))
}

// runAhead is how many outcomes each worker may produce before the caller has consumed them.
const runAhead = 16

// Play runs numbered schedules and yields their outcomes in order. While the caller handles one,
// which may include shrinking it, several workers continue with the next. A single worker waits
// instead, because concurrent runs in one process interfere. When ctx is done, Play stops at the
// first schedule that has not run.
func (r Runner) Play(ctx context.Context, schedules iter.Seq2[int, fault.Schedule]) iter.Seq[Played] {
	if len(r) > 1 {
		return func(yield func(Played) bool) { r.playConcurrently(ctx, schedules, yield) }
	}
	return func(yield func(Played) bool) {
		for i, s := range schedules {
			if ctx.Err() != nil {
				return
			}
			if one := played(r[0], i, s); one.abandoned(ctx) || !yield(one) {
				return
			}
		}
	}
}

func played(play func(fault.Schedule) (*Outcome, error), i int, s fault.Schedule) Played {
	o, err := play(s)
	return Played{i, s, o, err}
}

// playConcurrently returns only after all workers have stopped.
func (r Runner) playConcurrently(ctx context.Context, schedules iter.Seq2[int, fault.Schedule], yield func(Played) bool) {
	ctx, stop := context.WithCancel(ctx)
	var players sync.WaitGroup
	defer players.Wait()
	defer stop()
	free := make(chan func(fault.Schedule) (*Outcome, error), len(r))
	for _, play := range r {
		free <- play
	}
	inOrder := make(chan chan Played, runAhead*len(r))
	players.Go(func() {
		defer close(inOrder)
		for i, s := range schedules {
			if ctx.Err() != nil {
				return
			}
			var play func(fault.Schedule) (*Outcome, error)
			select {
			case play = <-free:
			case <-ctx.Done():
				return
			}
			one := make(chan Played, 1)
			players.Go(func() {
				one <- played(play, i, s)
				free <- play
			})
			select {
			case inOrder <- one:
			case <-ctx.Done():
				return
			}
		}
	})
	for one := range inOrder {
		if ctx.Err() != nil { // once canceled, drop finished outcomes too: shrinking their schedules may take minutes
			return
		}
		if next := <-one; next.abandoned(ctx) || !yield(next) {
			return
		}
	}
}
