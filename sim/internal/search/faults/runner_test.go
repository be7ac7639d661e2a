package faults

import (
	"context"
	"errors"
	"iter"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Play runs numbered schedules and yields their outcomes in order. While the caller handles one,
// several workers continue with the next. A single worker waits instead, because concurrent runs in
// one process interfere. When ctx is done, Play stops, and drops the outcomes that it has not yielded.
func (r WorkerSet) Play(ctx context.Context, schedules iter.Seq2[int, fault.Schedule]) iter.Seq[Played] {
	return func(yield func(Played) bool) {
		_ = (&loop.Loop{Jobs: len(r)}).Do(ctx, func(t *loop.T) { // the task reports no error
			for played := range r.play(t, schedules, func(fault.Schedule) int { return 1 }) {
				if t.Stopped() || !yield(played) {
					return
				}
			}
		})
	}
}

func numbered(n int) iter.Seq2[int, fault.Schedule] {
	return func(yield func(int, fault.Schedule) bool) {
		for i := range n {
			if !yield(i, nil) {
				return
			}
		}
	}
}

// Other workers continue while one outcome is pending or being handled, and outcomes arrive in
// order.
func TestWorkersRunAhead(t *testing.T) {
	const n = 10
	var played atomic.Int32
	others := make(chan bool)
	play := func(fault.Schedule) (*ScheduleOutcome, error) {
		switch played.Add(1) {
		case 1:
			<-others // block, so that the first schedule finishes last
		case n:
			close(others)
		}
		return &ScheduleOutcome{}, nil
	}
	var told []int
	for p := range (WorkerSet{play, play}).Play(t.Context(), numbered(n)) {
		told = append(told, p.Number)
	}
	if want := []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}; !slices.Equal(told, want) {
		t.Errorf("got %v, want %v", told, want)
	}
}

// Concurrent runs in one process interfere, so a single worker waits while the caller handles an
// outcome.
func TestOnePlayerWaits(t *testing.T) {
	played := 0
	alone := WorkerSet{func(fault.Schedule) (*ScheduleOutcome, error) { played++; return &ScheduleOutcome{}, nil }}
	for p := range alone.Play(t.Context(), numbered(5)) {
		if played != p.Number+1 {
			t.Errorf("%d schedules were played when number %d was yielded", played, p.Number)
		}
	}
}

// A worker's error is yielded in order, and no worker keeps running after the caller stops.
func TestPlayEnds(t *testing.T) {
	for players := 1; players < 4; players++ {
		failure, running := errors.New("the process has ended"), atomic.Int32{}
		play := func(fault.Schedule) (*ScheduleOutcome, error) {
			running.Add(1)
			defer running.Add(-1)
			return nil, failure
		}
		r := slices.Repeat(WorkerSet{play}, players)
		for p := range r.Play(t.Context(), numbered(100)) {
			if p.Number != 0 || !errors.Is(p.Err, failure) {
				t.Errorf("%d players: got number %d with error %v, want 0 with %v", players, p.Number, p.Err, failure)
			}
			break
		}
		if n := running.Load(); n != 0 {
			t.Errorf("%d of %d players keep running after the caller stopped", n, players)
		}
		ended, end := context.WithCancel(t.Context())
		end()
		for p := range r.Play(ended, numbered(100)) {
			t.Errorf("%d players: number %d was played after the end", players, p.Number)
		}
		// After cancellation, finished outcomes are dropped too, because handling them may take
		// minutes.
		during, stop := context.WithCancel(t.Context())
		defer stop()
		for p := range r.Play(during, numbered(100)) {
			if stop(); p.Number != 0 {
				t.Errorf("%d players: got number %d after the end", players, p.Number)
			}
		}
	}
}
