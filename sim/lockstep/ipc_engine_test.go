package lockstep

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// Messages that the engine promised not to act on yet are batched, or sent without waiting for a
// reply. All others cause a query to the parent at once.
func TestRemoteEngineBatches(t *testing.T) {
	const ms = time.Millisecond
	note, request, call := Arrival{Kind: Note, Text: "n"}, Arrival{Kind: Request, Path: "/r"}, Arrival{Kind: Call}
	patient := Turn{Until: time.Second, Lookahead: ms}
	tests := []struct {
		name  string
		turns []Turn           // the parent's answers
		quiet []quiescentPoint // the batches of messages that follow the first query, which is at time 0
		want  []query          // the frames expected after the first query
		until []time.Duration
	}{
		{"no promise", []Turn{{Until: time.Second}, {}}, []quiescentPoint{{ms, []Arrival{note}}}, []query{{Points: []quiescentPoint{{ms, []Arrival{note}}}}}, []time.Duration{0}},
		{"nothing arrived", []Turn{patient}, []quiescentPoint{{Now: 0}}, nil, []time.Duration{time.Second}},
		{"a request", []Turn{patient, {}}, []quiescentPoint{{0, []Arrival{note, request}}, {Now: ms}},
			[]query{{Points: []quiescentPoint{{0, []Arrival{note, request}}, {Now: ms}}}}, []time.Duration{ms, 0}},
		{"a note after a request", []Turn{patient, {}}, []quiescentPoint{{0, []Arrival{request}}, {ms / 2, []Arrival{note}}, {Now: ms}},
			[]query{{Points: []quiescentPoint{{0, []Arrival{request}}, {ms / 2, []Arrival{note}}, {Now: ms}}}}, []time.Duration{ms, ms, 0}},
		{"a note", []Turn{patient}, []quiescentPoint{{ms, []Arrival{note}}}, []query{{Points: []quiescentPoint{{ms, []Arrival{note}}}, NoReply: true}}, []time.Duration{time.Second}},
		{"a call", []Turn{patient, {}}, []quiescentPoint{{0, []Arrival{call}}}, []query{{Points: []quiescentPoint{{0, []Arrival{call}}}}}, []time.Duration{0}},
		{"at the engine's deadline", []Turn{patient, {}}, []quiescentPoint{{time.Second, []Arrival{note}}}, []query{{Points: []quiescentPoint{{time.Second, []Arrival{note}}}}}, []time.Duration{0}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var toParent, toChild bytes.Buffer
			parent, e := newWire(&toParent, &toChild), &remoteEngine{link: newWire(&toChild, &toParent)}
			for i := range test.turns {
				if err := parent.send(&frame{Turn: &test.turns[i]}); err != nil {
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
func readQueries(t *testing.T, parent *wire) []query {
	t.Helper()
	var all []query
	for {
		f, err := parent.receive()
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
			parent, child := newWire(&toParent, &toChild), &remoteEngine{link: newWire(&toChild, &toParent)}
			// The answer to the first query lets the child run for an hour. The answer to the second ends the run.
			for _, answer := range []Turn{{Until: time.Hour, Lookahead: time.Millisecond}, {Done: true}} {
				if err := parent.send(&frame{Turn: &answer}); err != nil {
					t.Fatal(err)
				}
			}
			child.Quiesced(0, nil) // the first query

			batch, silent := slices.Repeat([]Arrival{{Kind: Note}}, test.logLines), 0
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
