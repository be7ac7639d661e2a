package coordinator

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An eventEngine sends each byte of a text as one event of a watch, and logs its calls.
type eventEngine struct {
	events string
	// announced is what UpcomingEvents takes the events for.
	announced string
	sent      int
	bursts    int
	log       []string
}

func eventAction(b byte) protocol.Action {
	return protocol.Action{Kind: protocol.Send, ID: 1, Body: []byte{b}}
}

func (e *eventEngine) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	e.log = append(e.log, fmt.Sprint(now, arrivals))
	switch {
	case len(e.log) == 1:
		return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "p"}}}
	case len(e.log) == 2:
		return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Open, ID: 1}}}
	case e.sent == len(e.events):
		return protocol.Turn{Done: true}
	}
	e.sent++
	return protocol.Turn{Actions: []protocol.Action{eventAction(e.events[e.sent-1])}}
}

func (e *eventEngine) UpcomingEvents() (actions []protocol.Action) {
	e.bursts++
	for i := e.sent; i < len(e.announced); i++ {
		actions = append(actions, eventAction(e.announced[i]))
	}
	return actions
}

// logAtStops watches, and logs all its reads at each full stop.
func logAtStops(ctx context.Context, env *agent.Env) error {
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://api/watch", nil)
	response, err := env.Transport().RoundTrip(request)
	if err != nil {
		return err
	}
	var reads []string
	buffer := make([]byte, 100)
	for {
		n, err := response.Body.Read(buffer)
		if err != nil {
			return err
		}
		reads = append(reads, string(buffer[:n]))
		if buffer[0] == '.' {
			env.Note(protocol.SourceLog, "", "", strings.Join(reads, " "))
		}
	}
}

func (e *eventEngine) run(t *testing.T) protocol.Report {
	options := bubble.Options{T: t, Programs: map[string]agent.Program{"p": logAtStops}}
	return (&Ensemble{}).Run(func(time.Time) protocol.Engine { return e }, options)
}

func TestBurstsDoNotChangeARun(t *testing.T) {
	const events = "abc..de.fgh."
	single := &eventEngine{events: events}
	single.run(t)
	for range 2 {
		batched := &eventEngine{events: events, announced: events}
		if report := batched.run(t); !report.Clean() {
			t.Fatalf("expected a clean run, found %+v", report)
		}
		if !slices.Equal(batched.log, single.log) {
			t.Errorf("expected the calls %q, found %q", single.log, batched.log)
		}
		if want := strings.Count(events, "."); batched.bursts != want {
			t.Errorf("expected %d round trips, found %d", want, batched.bursts)
		}
	}
}

func TestWrongForecastEndsTheRun(t *testing.T) {
	e := &eventEngine{events: "abc", announced: "axc"}
	if hung := e.run(t).Hung; !strings.Contains(hung, "that it announced") {
		t.Errorf("expected an error about the announced event, found %q", hung)
	}
}
