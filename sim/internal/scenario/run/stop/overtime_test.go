package stop

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestOvertimeDelaysOnlyTheLaterStages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 2 * time.Second
		ctx, release := WithOvertime(t.Context(), limit)
		defer release()
		expectStages(ctx, t, limit, 1)
		expectStages(WithoutOvertime(ctx), t, Grace(limit), 3)
		expectStages(ctx, t, Overtime(limit)-Grace(limit)-time.Second, 1)
		expectStages(ctx, t, time.Second, 2)
		expectStages(ctx, t, Grace(limit), 3)
	})
}

func TestASignalEndsTheOvertime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signal, interrupt := context.WithCancel(t.Context())
		ctx, release := WithOvertime(AtSignal(signal), time.Minute)
		defer release()
		expectStages(ctx, t, time.Minute+time.Second, 1)
		interrupt()
		expectStages(ctx, t, 0, 2)
		expectStages(ctx, t, signalGrace, 3)
	})
}
