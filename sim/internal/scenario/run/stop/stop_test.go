package stop

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// expectStages waits, and then compares how many of the three stages ctx has reached.
func expectStages(ctx context.Context, t *testing.T, wait time.Duration, want int) {
	t.Helper()
	time.Sleep(wait)
	synctest.Wait()
	found := [3]bool{ctx.Err() != nil, Hurried(ctx), Aborted(ctx)}
	if expected := [3]bool{want > 0, want > 1, want > 2}; found != expected {
		t.Fatalf("expected done, hurried and aborted to be %v, found %v", expected, found)
	}
}

func TestStagesOfATimeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, release := After(t.Context(), 2*time.Minute)
		defer release()
		expectStages(ctx, t, 119*time.Second, 0)
		expectStages(ctx, t, time.Second, 1)
		expectStages(ctx, t, 3*time.Second, 2)
		expectStages(ctx, t, 3*time.Second, 3)
		if err := WithoutDeadline(ctx).Err(); err != nil {
			t.Errorf("expected the time limit to leave builds alone, found %v", err)
		}
	})
}

func TestASignalShortensTheGraceOfATimeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signal, interrupt := context.WithCancel(t.Context())
		ctx, release := After(AtSignal(signal), time.Hour)
		defer release()
		expectStages(ctx, t, time.Hour, 1)
		interrupt()
		expectStages(ctx, t, 0, 2)
		expectStages(ctx, t, signalGrace, 3)
		if WithoutDeadline(ctx).Err() == nil {
			t.Error("expected the signal to end builds")
		}
	})
}

// Programs that call search.Search.Do with a context of their own keep the runs that are in progress.
func TestAPlainContextAbortsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		expiring, release := context.WithTimeout(t.Context(), time.Second)
		defer release()
		expectStages(expiring, t, time.Hour, 1)
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		expectStages(canceled, t, time.Hour, 2)
	})
}
