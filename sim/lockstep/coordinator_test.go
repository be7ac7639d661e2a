package lockstep

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

type quiesced func(now time.Duration, arrivals []Arrival) Turn

func (f quiesced) Quiesced(now time.Duration, arrivals []Arrival) Turn { return f(now, arrivals) }

// A scriptedLink is a fake child connection that sends a fixed list of queries.
type scriptedLink struct{ asks []query }

func (*scriptedLink) send(*frame) error { return nil }

func (w *scriptedLink) receive() (*frame, error) {
	if len(w.asks) == 0 {
		return &frame{End: &Report{}}, nil
	}
	a := w.asks[0]
	w.asks = w.asks[1:]
	return &frame{Ask: &a}, nil
}

// The engine sees a child's batched messages at their original times. If the engine acts earlier
// than its Turn.Lookahead promised, the run ends.
func TestCoordinatorCallsEngine(t *testing.T) {
	const s = time.Second
	note, act := []Arrival{{Kind: Note}}, []Action{{Kind: Respond, ID: 1}}
	tests := []struct {
		name  string
		turns []Turn
		asks  []query
		want  []time.Duration // the times at which the engine is called
		err   error
	}{
		{"in order", []Turn{{Until: 9 * s}, {Until: 9 * s}, {Done: true}},
			[]query{{Points: []quiescentPoint{{1 * s, note}, {5 * s, note}, {Now: 6 * s}}, Next: never}}, []time.Duration{0, 1 * s, 5 * s}, nil},
		{"sent without a query", []Turn{{Until: 9 * s}, {Until: 9 * s}, {Done: true}},
			[]query{{Points: []quiescentPoint{{1 * s, note}}, NoReply: true}, {Points: []quiescentPoint{{5 * s, note}}, Next: never}}, []time.Duration{0, 1 * s, 5 * s}, nil},
		{"ended by arrivals sent without a query", []Turn{{Until: 9 * s}, {Done: true}},
			[]query{{Points: []quiescentPoint{{1 * s, note}}, NoReply: true}, {Points: []quiescentPoint{{5 * s, note}}, Next: never}}, []time.Duration{0, 1 * s}, nil},
		{"no timer before the engine acts", []Turn{{Until: 9 * s}, {Done: true}}, []query{{Points: []quiescentPoint{{Now: 1 * s}}, Next: never}}, []time.Duration{0, 9 * s}, nil},
		{"acts within its lookahead", []Turn{{Until: 9 * s}, {Until: 9 * s, Actions: act}},
			[]query{{Points: []quiescentPoint{{1 * s, note}, {5 * s, note}}}}, []time.Duration{0, 1 * s}, errBrokenLookahead},
		{"query after the deadline", []Turn{{Until: 5 * s}}, []query{{Points: []quiescentPoint{{6 * s, note}}}}, []time.Duration{0}, errProtocol},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var got []time.Duration
			c := &coordinator{Ensemble: &Ensemble{}, peers: []*peer{{link: &scriptedLink{test.asks}}}}
			c.engine = quiesced(func(now time.Duration, _ []Arrival) Turn {
				got = append(got, now)
				return test.turns[len(got)-1]
			})
			c.peers[0].next = 1 // the peer has a timer due
			var err error
			for !c.turn.Done && err == nil {
				err = c.step()
			}
			if !errors.Is(err, test.err) {
				t.Errorf("error %v, want %v", err, test.err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("the engine was called at other times (-want +got):\n%s", diff)
			}
		})
	}
}
