package engine_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A letterServer answers each request with a watch that has an event for each letter of the path. "!" is an error.
type letterServer struct{ engine.Server }

func (letterServer) Describe(*engine.Request) engine.RequestInfo {
	return engine.RequestInfo{Verb: "watch", Kind: "Pod"}
}

func (letterServer) Serve(r *engine.Request) *engine.Response {
	return &engine.Response{Status: http.StatusOK, Watch: letterWatch(r.Path)}
}

type letterWatch string

func (letterWatch) Close() {}

func (w letterWatch) Open(sink func(engine.Event)) {
	for _, letter := range []byte(w) {
		event := engine.Event{Type: engine.Added, Frame: func() []byte { return []byte{letter} }}
		if letter == '!' {
			event.Type = engine.Error
		}
		sink(event)
	}
}

func TestUpcomingEvents(t *testing.T) {
	for _, test := range []struct {
		name     string
		watches  []string
		schedule []engine.Fault
		converts bool
		want     string
	}{
		{name: "all but the last", watches: []string{"abc"}, want: "b"},
		{name: "watches take turns", watches: []string{"abcde", "XY"}, want: "XbYcd"},
		{name: "until an error", watches: []string{"abcde", "X!"}, want: "Xb"},
		{name: "bounded", watches: []string{strings.Repeat("a", 100)}, want: strings.Repeat("a", 31)},
		{name: "none with a conversion webhook", watches: []string{"abcde"}, converts: true},
		{name: "none with faults", watches: []string{"abcde"}, schedule: []engine.Fault{{Point: "p: get Pod a #1", Delay: time.Second}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			latency := engine.Latency{Request: time.Millisecond, Deliver: time.Millisecond}
			isPure := func() bool { return !test.converts }
			e := engine.New(engine.Config{Server: letterServer{}, End: time.Hour, Latency: latency, Schedule: test.schedule, PureReads: isPure})
			var requests []protocol.Arrival
			for i, path := range test.watches {
				requests = append(requests, protocol.Arrival{Kind: protocol.Request, Process: "p", ID: uint64(i + 1), Path: path})
			}
			turn := e.Quiesced(0, requests)
			for range len(requests) + 1 { // opens the watches, and delivers one event
				turn = e.Quiesced(turn.Until, nil)
			}
			now := e.Elapsed()
			var letters []byte
			for _, want := range e.UpcomingEvents() {
				turn = e.Quiesced(now, nil)
				if len(turn.Actions) != 1 || turn.Actions[0].ID != want.ID || turn.Actions[0].Body[0] != want.Body[0] || turn.Until != now {
					t.Fatalf("expected only %+v, found %+v", want, turn)
				}
				letters = append(letters, want.Body...)
			}
			if string(letters) != test.want {
				t.Errorf("expected the events %q, found %q", test.want, letters)
			}
		})
	}
}
