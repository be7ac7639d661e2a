package guest

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

func TestOnlyASearchThatAsksGetsShortcuts(t *testing.T) {
	expectEqual(t, "a plain run", newShortcuts(nil, nil).take(wire.PausedLoop), false)
	expectEqual(t, "the run of a schedule", newShortcuts(&wire.SearchSettings{}, nil).take(wire.PausedLoop), false)

	var reported []wire.Shortcut
	s := newShortcuts(&wire.SearchSettings{AllowsShortcuts: true}, nil)
	s.report = func(kind wire.Shortcut) { reported = append(reported, kind) }
	for _, kind := range []wire.Shortcut{wire.RarePolls, wire.PausedLoop, wire.RarePolls} {
		expectEqual(t, "a round", s.take(kind), true)
	}
	expectEqual(t, "reports", reported, []wire.Shortcut{wire.RarePolls, wire.PausedLoop})
}

// pollTimes plays an Eventually that fails, and returns the times of its polls.
func pollTimes(t *testing.T, allowsShortcuts bool, limit, interval, changeAt time.Duration) (polls []time.Duration) {
	t.Helper()
	synctest.Test(t, func(*testing.T) {
		newFakeRuntime()
		onPoll = func(time.Time, time.Duration, time.Duration) <-chan time.Time { return nil }
		changed := installPolling(testShortcuts(allowsShortcuts))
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
	expectEqual(t, "polls without shortcuts", len(pollTimes(t, false, limit, interval, changeAt)), int(limit/interval))

	polls := pollTimes(t, true, limit, interval, changeAt)
	seesChange := slices.ContainsFunc(polls, func(at time.Duration) bool { return changeAt < at && at <= changeAt+interval })
	seesEnd := slices.Max(polls) >= limit-interval
	if len(polls) > 100 || !seesChange || !seesEnd {
		t.Errorf("want few polls, with one just after the change and one just before the limit, got %v", polls)
	}
}

func TestWorkBecomesCostlierOnlyWithShortcuts(t *testing.T) {
	const batch, points = 1000, 4 * doublingPoints
	timeOfWork := func(allowsShortcuts bool) (now time.Duration) {
		w := &workload{shortcuts: testShortcuts(allowsShortcuts)}
		for range points / batch {
			now += w.add(batch, now)
		}
		return now
	}
	expectEqual(t, "time without shortcuts", timeOfWork(false), points*pointCost-freeWork)
	if took := timeOfWork(true); took < 3*points*pointCost {
		t.Errorf("want the cost to double three times, got %v in all", took)
	}
}

func TestEndlessWorkStopsTheClockOfAProbe(t *testing.T) {
	w := &workload{shortcuts: testShortcuts(false), isInProbe: true}
	now := w.add(maxPointsInProbe-1, 0)
	expectEqual(t, "first sleep", now, (maxPointsInProbe-1)*pointCost-freeWork)
	expectEqual(t, "further sleep", w.add(maxPointsInProbe, now), 0)
}

func TestWorkAfterARestIsFree(t *testing.T) {
	w := &workload{shortcuts: testShortcuts(true)}
	w.add(doublingPoints, 0)
	expectEqual(t, "sleep", w.add(int(freeWork/pointCost), time.Hour), 0)
}

func TestAClientThatCanTellGetsAConnection(t *testing.T) {
	dial := func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
	for name, c := range map[string]struct {
		transport *http.Transport
		want      bool
	}{
		"no dialer":          {&http.Transport{}, false},
		"client-go's dialer": {&http.Transport{DialContext: new(net.Dialer).DialContext}, false},
		"the user's dialer":  {&http.Transport{DialContext: dial}, true},
		"a header timeout":   {&http.Transport{ResponseHeaderTimeout: time.Second}, true},
		"an old TLS":         {&http.Transport{TLSClientConfig: &tls.Config{MaxVersion: tls.VersionTLS12}}, true},
	} {
		expectEqual(t, name, needsConnection(c.transport), c.want)
	}
	expectEqual(t, "no trace", tracesConnection(nil), false)
	expectEqual(t, "client-go's trace", tracesConnection(&httptrace.ClientTrace{DNSStart: func(httptrace.DNSStartInfo) {}}), false)
	expectEqual(t, "a trace of connections", tracesConnection(&httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) {}}), true)
	expectEqual(t, "a valid header", isValidHeader(http.Header{"Accept": {"a\tb"}}), true)
	expectEqual(t, "a line break in a value", isValidHeader(http.Header{"Authorization": {"token\n"}}), false)
	expectEqual(t, "a space in a name", isValidHeader(http.Header{"A B": {""}}), false)
}
