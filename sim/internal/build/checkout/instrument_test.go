package checkout

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A tracer filters out the messages about executed functions, so that its engine sees the same
// messages as in an untraced run.
type tracer struct {
	*electionEngine
	ran []string
}

func (e *tracer) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	var rest []protocol.Arrival
	for _, a := range arrivals {
		if a.Source == protocol.SourceCode {
			e.ran = append(e.ran, a.Callers...)
		} else {
			rest = append(rest, a)
		}
	}
	return e.electionEngine.Quiesced(now, rest)
}

// Tracing does not change a run, and two runs with the same seed execute the same functions.
func testTracedRunsAreTheSame(t *testing.T, s *Subject) {
	runOnce := func(traced bool) *tracer {
		e := &tracer{electionEngine: &electionEngine{}}
		if rep := s.Runner(None)(func(time.Time) protocol.Engine { return e }, bubble.Options{Seed: 1, Callers: traced}); !rep.Clean() {
			t.Fatalf("the run did not end cleanly: %+v", rep)
		}
		return e
	}
	first, again, usual := runOnce(true), runOnce(true), runOnce(false)
	if diff := cmp.Diff(usual.log.String(), first.log.String()); diff != "" {
		t.Errorf("the traced run differs (-untraced +traced):\n%s", diff)
	}
	if diff := cmp.Diff(first.ran, again.ran); diff != "" || len(first.ran) < 2 || usual.ran != nil {
		t.Errorf("expected the same functions twice, and none without tracing, found %v (-first +again):\n%s", usual.ran, diff)
	}
}

// A run reports the same branches each time, and whether its process is shared with other runs.
func testRunsReportBranches(t *testing.T, s *Subject) {
	begin := func(time.Time) protocol.Engine { return &electionEngine{} }
	o := bubble.Options{Seed: 1}
	first, again, alone := s.Runner(None)(begin, o), s.Runner(None)(begin, o), s.Alone(None)(begin, o)
	if len(first.Branches) < 3 || !slices.Equal(first.Branches, again.Branches) || !slices.Equal(first.Branches, alone.Branches) {
		t.Errorf("expected the same branches three times, found\n%v\n%v\n%v", first.Branches, again.Branches, alone.Branches)
	}
	if !first.Shared || alone.Shared {
		t.Errorf("expected only Alone to use an unshared process, found shared %v and %v", first.Shared, alone.Shared)
	}
}
