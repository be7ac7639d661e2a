package queues

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
)

// A pollHook is onPoll or onConsistentPoll.
type pollHook = func(began time.Time, limit, interval time.Duration) <-chan time.Time

// pollTimes plays an assertion that lasts until its limit, and returns the times of its polls.
func pollTimes(t *testing.T, hook *pollHook, allowsShortcuts bool, limit, interval, changeAt time.Duration) (polls []time.Duration) {
	t.Helper()
	synctest.Test(t, func(*testing.T) {
		hooktest.NewFakeRuntime()
		onPoll = func(time.Time, time.Duration, time.Duration) <-chan time.Time { return nil }
		changed := installPolling(hooktest.Shortcuts(allowsShortcuts))
		began := time.Now()
		change := time.After(changeAt)
		for time.Since(began) < limit {
			polls = append(polls, time.Since(began))
			next := (*hook)(began, limit, interval)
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

func TestAnAssertionPollsRarelyOnlyWithShortcuts(t *testing.T) {
	for name, c := range map[string]struct {
		hook            *pollHook
		limit, interval time.Duration
	}{
		"Eventually":   {&onPoll, time.Minute, 100 * time.Millisecond},
		"Consistently": {&onConsistentPoll, 10 * time.Second, 10 * time.Millisecond},
	} {
		changeAt := c.limit/2 + time.Millisecond
		hooktest.ExpectEqual(t, name+": polls without shortcuts", len(pollTimes(t, c.hook, false, c.limit, c.interval, changeAt)), int(c.limit/c.interval))

		polls := pollTimes(t, c.hook, true, c.limit, c.interval, changeAt)
		seesChange := slices.ContainsFunc(polls, func(at time.Duration) bool { return changeAt < at && at <= changeAt+c.interval })
		seesEnd := slices.Max(polls) >= c.limit-c.interval
		if len(polls) > 100 || !seesChange || !seesEnd {
			t.Errorf("%s: want few polls, with one just after the change and one just before the limit, got %v", name, polls)
		}
	}
}
