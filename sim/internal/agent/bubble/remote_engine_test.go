package bubble

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// Messages that the engine promised not to act on yet are batched, or sent without waiting for a
// reply. All others cause a query to the parent at once.
func TestRemoteEngineBatches(t *testing.T) {
	const ms = time.Millisecond
	note, request, call := protocol.Arrival{Kind: protocol.Note, Text: "n"}, protocol.Arrival{Kind: protocol.Request, Path: "/r"}, protocol.Arrival{Kind: protocol.Call}
	patient := protocol.Turn{Until: time.Second, Lookahead: ms}
	tests := []struct {
		name  string
		turns []protocol.Turn      // the parent's answers
		quiet []ipc.QuiescentPoint // the batches of messages that follow the first query, which is at time 0
		want  []ipc.Query          // the frames expected after the first query
		until []time.Duration
	}{
		{"no promise", []protocol.Turn{{Until: time.Second}, {}}, []ipc.QuiescentPoint{{Now: ms, Arrivals: []protocol.Arrival{note}}}, []ipc.Query{{Points: []ipc.QuiescentPoint{{Now: ms, Arrivals: []protocol.Arrival{note}}}}}, []time.Duration{0}},
		{"nothing arrived", []protocol.Turn{patient}, []ipc.QuiescentPoint{{Now: 0}}, nil, []time.Duration{time.Second}},
		{"a request", []protocol.Turn{patient, {}}, []ipc.QuiescentPoint{{Now: 0, Arrivals: []protocol.Arrival{note, request}}, {Now: ms}},
			[]ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 0, Arrivals: []protocol.Arrival{note, request}}, {Now: ms}}}}, []time.Duration{ms, 0}},
		{"a note after a request", []protocol.Turn{patient, {}}, []ipc.QuiescentPoint{{Now: 0, Arrivals: []protocol.Arrival{request}}, {Now: ms / 2, Arrivals: []protocol.Arrival{note}}, {Now: ms}},
			[]ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 0, Arrivals: []protocol.Arrival{request}}, {Now: ms / 2, Arrivals: []protocol.Arrival{note}}, {Now: ms}}}}, []time.Duration{ms, ms, 0}},
		{"a note", []protocol.Turn{patient}, []ipc.QuiescentPoint{{Now: ms, Arrivals: []protocol.Arrival{note}}}, []ipc.Query{{Points: []ipc.QuiescentPoint{{Now: ms, Arrivals: []protocol.Arrival{note}}}, NoReply: true}}, []time.Duration{time.Second}},
		{"a call", []protocol.Turn{patient, {}}, []ipc.QuiescentPoint{{Now: 0, Arrivals: []protocol.Arrival{call}}}, []ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 0, Arrivals: []protocol.Arrival{call}}}}}, []time.Duration{0}},
		{"at the engine's deadline", []protocol.Turn{patient, {}}, []ipc.QuiescentPoint{{Now: time.Second, Arrivals: []protocol.Arrival{note}}}, []ipc.Query{{Points: []ipc.QuiescentPoint{{Now: time.Second, Arrivals: []protocol.Arrival{note}}}}}, []time.Duration{0}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var toParent, toChild bytes.Buffer
			parent, e := ipc.NewWire(&toParent, &toChild), &remoteEngine{link: ipc.NewWire(&toChild, &toParent)}
			for i := range test.turns {
				if err := parent.Send(&ipc.Frame{Turn: &test.turns[i]}); err != nil {
					t.Fatal(err)
				}
			}
			e.Quiesced(0, nil)
			var until []time.Duration
			for _, q := range test.quiet {
				until = append(until, e.Quiesced(q.Now, q.Arrivals).Until)
			}
			if e.err != nil {
				t.Fatal(e.err)
			}
			if diff := cmp.Diff(test.until, until); diff != "" {
				t.Errorf("Until differs (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(test.want, readQueries(t, parent)[1:], cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("the frames differ (-want +got):\n%s", diff)
			}
		})
	}
}

// readQueries reads all queries from a pipe and clears their timer field.
func readQueries(t *testing.T, parent *ipc.Wire) []ipc.Query {
	t.Helper()
	var all []ipc.Query
	for {
		f, err := parent.Receive()
		if err != nil {
			return all
		}
		f.Ask.Next = 0
		all = append(all, *f.Ask)
	}
}

// A child that only logs must still query the engine now and then, whatever Turn.Lookahead allows. Otherwise the engine
// could not end a process that logs forever.
func TestRemoteEngineQueriesEventually(t *testing.T) {
	for _, test := range []struct {
		name string
		// logLines is the size of each batch, and wantSilent the number of batches that the child sends before it queries.
		logLines, wantSilent int
	}{
		{name: "after many small batches", logLines: 1, wantSilent: maxUnreported},
		{name: "after one large batch", logLines: 100 * maxUnreported, wantSilent: 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			var toParent, toChild bytes.Buffer
			parent, child := ipc.NewWire(&toParent, &toChild), &remoteEngine{link: ipc.NewWire(&toChild, &toParent)}
			// The answer to the first query lets the child run for an hour. The answer to the second ends the run.
			for _, answer := range []protocol.Turn{{Until: time.Hour, Lookahead: time.Millisecond}, {Done: true}} {
				if err := parent.Send(&ipc.Frame{Turn: &answer}); err != nil {
					t.Fatal(err)
				}
			}
			child.Quiesced(0, nil) // the first query

			batch, silent := slices.Repeat([]protocol.Arrival{{Kind: protocol.Note}}, test.logLines), 0
			for now := time.Second; !child.Quiesced(now, batch).Done; now += time.Second {
				if silent++; silent > test.wantSilent {
					t.Fatalf("expected a query after %d batches, found none", test.wantSilent)
				}
			}
			if silent < test.wantSilent {
				t.Errorf("expected a query after %d batches, found one after %d", test.wantSilent, silent)
			}
		})
	}
}
