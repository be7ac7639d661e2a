package execute

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func decodeTestOrigin(text string) *wire.Origin {
	if text == "poll" {
		return &wire.Origin{Actor: wire.ActorTest}
	}
	return &wire.Origin{Actor: wire.ActorController, Queue: "web", Stack: []wire.StackLine{{File: "web.go", Line: 7}}}
}

// runUntilExcess repeats a turn, and returns the explanation with which the meter ends that.
func runUntilExcess(m *workMeter, arrivals ...protocol.Arrival) string {
	for m.excess(decodeTestOrigin) == "" {
		m.countTurn(arrivals)
	}
	return m.excess(decodeTestOrigin)
}

func TestALoopWithoutStepsIsBoundedAndNamed(t *testing.T) {
	read := protocol.Arrival{Kind: protocol.Note, Source: wire.SourceCache, Text: "reconcile"}
	poll := protocol.Arrival{Kind: protocol.Request, Header: map[string]string{wire.HeaderOrigin: "poll"}}
	get := protocol.Arrival{Kind: protocol.Note, Source: "plain", Op: protocol.QueueGet}
	for want, arrivals := range map[string][]protocol.Arrival{
		`the busiest code was the controller "web" at web.go:7`: {read, read, poll},
		`the busiest code was the controller "plain"`:           {get},
		`the busiest code was the test`:                         {poll},
		`has not ended after 101 messages`:                      nil,
	} {
		got := runUntilExcess(&workMeter{limit: 100}, arrivals...)
		if !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want it to end with %q", got, want)
		}
	}
}

func TestEachTestIsBoundedWithoutALimit(t *testing.T) {
	m := &workMeter{total: 2 * maxWorkOfTest, beforeTest: 2 * maxWorkOfTest}
	runUntilExcess(m)
	if want := 3*maxWorkOfTest + 1; m.total != want {
		t.Errorf("the run has ended after %d messages, want %d", m.total, want)
	}
}
