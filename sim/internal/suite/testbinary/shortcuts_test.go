package testbinary

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptrace"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestOnlyASearchThatAsksGetsShortcuts(t *testing.T) {
	hooktest.ExpectEqual(t, "a plain run", journal.NewShortcutPolicy(nil, nil).Take(wire.PausedLoop), false)
	hooktest.ExpectEqual(t, "the run of a schedule", journal.NewShortcutPolicy(&wire.SearchSettings{}, nil).Take(wire.PausedLoop), false)

	var reported []wire.Shortcut
	s := journal.NewShortcutPolicy(&wire.SearchSettings{AllowsShortcuts: true}, func(kind wire.Shortcut) { reported = append(reported, kind) })
	for _, kind := range []wire.Shortcut{wire.RarePolls, wire.PausedLoop, wire.RarePolls} {
		hooktest.ExpectEqual(t, "a round", s.Take(kind), true)
	}
	hooktest.ExpectEqual(t, "reports", reported, []wire.Shortcut{wire.RarePolls, wire.PausedLoop})
}

func TestWorkBecomesCostlierOnlyWithShortcuts(t *testing.T) {
	const batch, points = 1000, 4 * doublingPoints
	timeOfWork := func(allowsShortcuts bool) (now time.Duration) {
		w := &workload{shortcuts: hooktest.Shortcuts(allowsShortcuts)}
		for range points / batch {
			now += w.add(batch, now)
		}
		return now
	}
	hooktest.ExpectEqual(t, "time without shortcuts", timeOfWork(false), points*pointCost-freeWork)
	if took := timeOfWork(true); took < 3*points*pointCost {
		t.Errorf("want the cost to double three times, got %v in all", took)
	}
}

func TestEndlessWorkStopsTheClockOfAProbe(t *testing.T) {
	w := &workload{shortcuts: hooktest.Shortcuts(false), isInProbe: true}
	now := w.add(maxPointsInProbe-1, 0)
	hooktest.ExpectEqual(t, "first sleep", now, (maxPointsInProbe-1)*pointCost-freeWork)
	hooktest.ExpectEqual(t, "further sleep", w.add(maxPointsInProbe, now), 0)
}

func TestWorkAfterARestIsFree(t *testing.T) {
	w := &workload{shortcuts: hooktest.Shortcuts(true)}
	w.add(doublingPoints, 0)
	hooktest.ExpectEqual(t, "sleep", w.add(int(freeWork/pointCost), time.Hour), 0)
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
		hooktest.ExpectEqual(t, name, needsConnection(c.transport), c.want)
	}
	hooktest.ExpectEqual(t, "no trace", tracesConnection(nil), false)
	hooktest.ExpectEqual(t, "client-go's trace", tracesConnection(&httptrace.ClientTrace{DNSStart: func(httptrace.DNSStartInfo) {}}), false)
	hooktest.ExpectEqual(t, "a trace of connections", tracesConnection(&httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) {}}), true)
	hooktest.ExpectEqual(t, "a valid header", isValidHeader(http.Header{"Accept": {"a\tb"}}), true)
	hooktest.ExpectEqual(t, "a line break in a value", isValidHeader(http.Header{"Authorization": {"token\n"}}), false)
	hooktest.ExpectEqual(t, "a space in a name", isValidHeader(http.Header{"A B": {""}}), false)
}
