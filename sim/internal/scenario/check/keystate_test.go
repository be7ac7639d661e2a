package check

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestKeyStates(t *testing.T) {
	type fate struct {
		Name  string
		State State
		Last  time.Duration
		Log   []string
		Said  []string
	}
	note := func(at time.Duration, source, op, key, text string) engine.Note {
		return engine.Note{At: at, Process: "c", Source: source, Op: op, Key: key, Text: text}
	}
	trace := &engine.Trace{End: s, Notes: []engine.Note{
		note(0, "q", protocol.QueueAdd, "a", ""),
		note(0, "q", protocol.QueueGet, "a", ""),
		note(ms, protocol.SourceLog, "info", "", "nothing to do"),
		note(ms, "q", protocol.QueueForget, "a", ""),
		note(ms, "q", protocol.QueueDone, "a", ""),
		note(2*ms, "q", protocol.QueueAdd, "b", ""),
		note(2*ms, "q", protocol.QueueGet, "b", ""),
		note(3*ms, protocol.SourceLog, "error", "b", "refused"),
		note(3*ms, "q", protocol.QueueRateLimited, "b", ""),
		note(3*ms, "q", protocol.QueueDone, "b", ""),
		note(4*ms, "q", protocol.QueueAdd, "d", ""),
	}}
	for i := range trace.Notes {
		trace.Notes[i].After = i // put one step between consecutive log lines and queue operations
		trace.Steps = append(trace.Steps, engine.Step{At: trace.Notes[i].At})
	}
	tests := []struct {
		name  string
		until time.Duration
		want  []fate
	}{
		{"before anything was done", 0, []fate{{Name: "a", State: KeyInWork, Last: 0}}},
		{"dropped", ms, []fate{{Name: "a", State: KeyDropped, Last: ms, Log: []string{"nothing to do"}}}},
		{"at the end", s, []fate{
			{Name: "a", State: KeyDropped, Last: ms, Log: []string{"nothing to do"}},
			{Name: "b", State: KeyWaits, Last: 3 * ms, Log: []string{"refused"}, Said: []string{"refused"}},
			{Name: "d", State: KeyQueued},
		}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var got []fate
			for _, k := range Keys(trace, test.until) {
				f := fate{Name: k.Name, State: k.State(), Last: k.Last(), Said: k.Said()}
				for _, n := range k.Logs() {
					f.Log = append(f.Log, n.Text)
				}
				got = append(got, f)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}
