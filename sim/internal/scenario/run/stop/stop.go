package stop

import (
	"context"
	"errors"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// signalGrace is how long the runs in progress may take after a signal.
const signalGrace = time.Second

// stages holds a context for each way in which work can end.
type stages struct {
	// signal ends only at a signal. It has no deadline.
	signal, hurry, abort context.Context
}

type stagesKey struct{}

// stagesOf returns the stages of ctx. A context that this package has not prepared never aborts a run.
func stagesOf(ctx context.Context) stages {
	if s, ok := ctx.Value(stagesKey{}).(stages); ok {
		return s
	}
	return stages{signal: ctx, hurry: context.WithoutCancel(ctx), abort: context.WithoutCancel(ctx)}
}

// AtSignal adds the later stages to a context that a signal cancels.
func AtSignal(ctx context.Context) context.Context {
	abort, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(signalGrace, cancel) })
	return context.WithValue(ctx, stagesKey{}, stages{signal: ctx, hurry: ctx, abort: abort})
}

// Grace returns how long after the deadline of a search with the given time limit its runs are abandoned.
func Grace(limit time.Duration) time.Duration { return max(limit/20, 2*time.Second) }

// At returns a context that ends at the deadline, and that abandons runs when grace has passed after it. The caller
// must call release, which abandons the runs that are still in progress.
func At(ctx context.Context, deadline time.Time, grace time.Duration) (_ context.Context, release func()) {
	s := stagesOf(ctx)
	hurry, releaseHurry := context.WithDeadline(s.hurry, deadline.Add(grace/2))
	abort, releaseAbort := context.WithDeadline(s.abort, deadline.Add(grace))
	limited, releaseLimit := context.WithDeadline(ctx, deadline)
	return context.WithValue(limited, stagesKey{}, stages{s.signal, hurry, abort}), func() {
		releaseLimit()
		releaseHurry()
		releaseAbort()
	}
}

// After is At for a time limit that starts now. A limit of 0 means none.
func After(ctx context.Context, limit time.Duration) (_ context.Context, release func()) {
	if limit == 0 {
		return ctx, func() {}
	}
	return At(ctx, time.Now().Add(limit), Grace(limit))
}

// WithoutDeadline returns a context that only a signal ends. Builds use it, because time limits do not count them.
func WithoutDeadline(ctx context.Context) context.Context { return stagesOf(ctx).signal }

// Hurried reports whether the analysis of a failure must make no more runs than it needs to report the failure.
func Hurried(ctx context.Context) bool {
	return errors.Is(ctx.Err(), context.Canceled) || stagesOf(ctx).hurry.Err() != nil
}

// Aborted reports whether runs are abandoned.
func Aborted(ctx context.Context) bool { return stagesOf(ctx).abort.Err() != nil }

// OnAbort calls f in a goroutine of its own when runs are abandoned, unless cancel is called first.
func OnAbort(ctx context.Context, f func()) (cancel func() bool) {
	return context.AfterFunc(stagesOf(ctx).abort, f)
}

// Runner returns a runner whose runs are abandoned at the last stage of ctx. A nil runner stays nil: it stands for the
// built-in controllers, whose runs take milliseconds.
func Runner(ctx context.Context, run run.Runner) run.Runner {
	if run == nil {
		return nil
	}
	abort := stagesOf(ctx).abort.Done()
	return func(newEngine func(time.Time) protocol.Engine, o bubble.Options) protocol.Report {
		if o.Abort == nil { // otherwise an outer runner has set it, whose context is derived from ctx
			o.Abort = abort
		}
		return run(newEngine, o)
	}
}
