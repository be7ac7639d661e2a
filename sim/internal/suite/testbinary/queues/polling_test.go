package queues

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
)

// pollTimes plays an Eventually that fails, and returns the times of its polls.
func pollTimes(t *testing.T, allowsShortcuts bool, limit, interval, changeAt time.Duration) (polls []time.Duration) {
	t.Helper()
	synctest.Test(t, func(*testing.T) {
		hooktest.NewFakeRuntime()
		onPoll = func(time.Time, time.Duration, time.Duration) <-chan time.Time { return nil }
		changed := installPolling(hooktest.Shortcuts(allowsShortcuts))
		began := time.Now()
		change := time.After(changeAt)
		for time.Since(began) < limit {
			polls = append(polls, time.Since(began))
			next := onPoll(began, limit, interval)
			if next == nil {
				next = time.After(interval)
			}
			select {
			case <-change:
				changed()
				<-next
			case <-next:
			}
		}
	})
	return polls
}

func TestAnEventuallyPollsRarelyOnlyWithShortcuts(t *testing.T) {
	const limit, interval, changeAt = time.Minute, 100 * time.Millisecond, 30*time.Second + time.Millisecond
	hooktest.ExpectEqual(t, "polls without shortcuts", len(pollTimes(t, false, limit, interval, changeAt)), int(limit/interval))

	polls := pollTimes(t, true, limit, interval, changeAt)
	seesChange := slices.ContainsFunc(polls, func(at time.Duration) bool { return changeAt < at && at <= changeAt+interval })
	seesEnd := slices.Max(polls) >= limit-interval
	if len(polls) > 100 || !seesChange || !seesEnd {
		t.Errorf("want few polls, with one just after the change and one just before the limit, got %v", polls)
	}
}
