package search

import (
	"context"
	"iter"
	"maps"
	"sync"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Runner has players that play schedules side by side, each one after the other.
// Outcomes do not depend on how many there are.
type Runner []func(fault.Schedule) (*Outcome, error)

// Runner has one player, in this process, which knows the written order of p.
func (p *Player) Runner() Runner {
	player := *p
	player.lost = &NoVerdict{} // its outcomes tell of them
	player.seen, player.met = map[string]bool{}, map[engine.Point]bool{}
	player.usual = maps.Clone(p.usual)
	player.written.end = nil // it remembers, and the two play side by side
	return Runner{func(s fault.Schedule) (*Outcome, error) { return player.PlayOne(s), nil }}
}

// Played is a schedule of a phase, and what it came to.
type Played struct {
	Number   int
	Schedule fault.Schedule
	Outcome  *Outcome
	Err      error // of a player that failed; then there is no outcome
}

// ahead is how many outcomes each player may have ready that nobody has looked at yet.
const ahead = 16

// Play plays numbered schedules, and has the outcomes in their order. While one is looked at,
// which may take as long as it takes to shrink it, several players go on with the next ones; a
// player that is alone waits, as runs in one process disturb each other. When ctx ends, it
// stops at the first schedule that was not played.
func (r Runner) Play(ctx context.Context, schedules iter.Seq2[int, fault.Schedule]) iter.Seq[Played] {
	if len(r) > 1 {
		return func(yield func(Played) bool) { r.together(ctx, schedules, yield) }
	}
	return func(yield func(Played) bool) {
		for i, s := range schedules {
			if ctx.Err() != nil || !yield(played(r[0], i, s)) {
				return
			}
		}
	}
}

func played(play func(fault.Schedule) (*Outcome, error), i int, s fault.Schedule) Played {
	o, err := play(s)
	return Played{i, s, o, err}
}

// together returns when no player plays any longer.
func (r Runner) together(ctx context.Context, schedules iter.Seq2[int, fault.Schedule], yield func(Played) bool) {
	ctx, stop := context.WithCancel(ctx)
	var players sync.WaitGroup
	defer players.Wait()
	defer stop()
	free := make(chan func(fault.Schedule) (*Outcome, error), len(r))
	for _, play := range r {
		free <- play
	}
	inOrder := make(chan chan Played, ahead*len(r))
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
		if ctx.Err() != nil || !yield(<-one) { // those that are ready may take minutes to shrink
			return
		}
	}
}
