package narrate

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

func TestALostWakeUpNamesTheKeyAndTheLateEvent(t *testing.T) {
	late := step("operator", engine.VerbDeliver, "Pod", "default/target", engine.Modified)
	late.At = time.Second
	trace := &engine.Trace{
		Steps: []engine.Step{step("operator", "get", "Migration", "default/move", ""), late},
		Ran:   []engine.Ran{{After: 1, Path: []*engine.Waypoint{{File: "move.go", Function: "handle"}}}},
	}
	for _, n := range []engine.Note{{Op: protocol.QueueAdd}, {Op: protocol.QueueGet, Text: "main"}, {Op: protocol.QueueDone, After: 1}} {
		n.Process, n.Source, n.Key = "operator", "migrations", "default/move"
		trace.Notes = append(trace.Notes, n)
	}
	const lost = "the reconcile of default/move returns without a requeue, and a change of Pod target, which arrives later, does not enqueue it"
	for _, test := range []struct {
		name, function, keyOfSearch string
		want                        []string
	}{
		{"the marked function drops the key", "handle", "", []string{lost}},
		{"the search has blamed the key of another queue", "handle", "default/target", []string{lost}},
		{"the marked function runs for no key", "other", "", nil},
	} {
		f := failure(&engine.Trace{Steps: trace.Steps, Notes: trace.Notes})
		f.Detailed = failure(trace).Run
		f.Check.At, f.Cause.Key = time.Minute, test.keyOfSearch
		f.Faults = []engine.Fault{{Point: late.Point.String(), Delay: time.Second}}
		f.Mark = cause.Mark{File: "move.go", Function: test.function, Act: cause.Skips}
		if got := f.Account().Conduct; !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
