package stop

import (
	"context"
	"time"
)

type regularTimeKey struct{}

// Overtime returns how long after the time limit of a suite's search its analyses may go on. One analysis needs dozens of
// runs, each of which starts the suite anew.
func Overtime(limit time.Duration) time.Duration { return max(limit/4, 30*time.Second) }

// WithOvertime is like After, but Hurried and Aborted come only when the Overtime has passed too. A signal ends that time.
func WithOvertime(ctx context.Context, limit time.Duration) (_ context.Context, release func()) {
	if limit == 0 {
		return ctx, func() {}
	}
	regular, releaseRegular := After(ctx, limit)
	extended, releaseExtended := After(ctx, limit+Overtime(limit))
	later := stagesOf(extended)
	later.hurry = extended
	ctx = context.WithValue(regular, stagesKey{}, later)
	return context.WithValue(ctx, regularTimeKey{}, regular), func() {
		releaseRegular()
		releaseExtended()
	}
}

// WithoutOvertime returns the context for the work that gets no overtime, such as a run that only looks for further failures.
func WithoutOvertime(ctx context.Context) context.Context {
	if regular, ok := ctx.Value(regularTimeKey{}).(context.Context); ok {
		return regular
	}
	return ctx
}
