package setup

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestIsOtherCode(t *testing.T) {
	const userActs = 30 * time.Second
	for _, test := range []struct {
		name                string
		startup, old, fresh int
		want                bool
	}{
		{"another implementation that gets stuck early", 50, 0, 6, true},
		{"only another startup", 50, 20, 0, false},
		{"a few branches", 0, 2, 4, false},
		{"a small share", 0, 100, 20, false},
		{"a large feature of a large operator", 0, 500, 40, true},
	} {
		r := &run.Result{Trace: &engine.Trace{Steps: []engine.Step{{}, {At: userActs, Point: engine.Point{Process: engine.User}}}}}
		known := map[int]bool{}
		for i := range test.startup + test.old + test.fresh {
			b := protocol.Branch{Number: i}
			if i >= test.startup {
				b.At, known[i] = userActs, i < test.startup+test.old
			}
			r.Branches = append(r.Branches, b, b) // a restarted process takes its branches again
		}
		if got := isOtherCode(r, known); got != test.want {
			t.Errorf("%s: want %v, got %v", test.name, test.want, got)
		}
	}
}

func TestMergePod(t *testing.T) {
	base := agent.Pod{Args: []string{"-a"}, Namespace: "old", Env: map[string]string{"SAME": "1", "EDITED": "1", "REMOVED": "1"}}
	edited := agent.Pod{Args: []string{"-a", "-mine"}, Namespace: "old", Env: map[string]string{"SAME": "1", "EDITED": "mine", "ADDED": "mine"}}
	current := agent.Pod{Args: []string{"-b"}, Namespace: "new", Env: map[string]string{"SAME": "2", "EDITED": "2", "REMOVED": "2"}}
	want := agent.Pod{Args: []string{"-b", "-mine"}, Namespace: "new", Env: map[string]string{"SAME": "2", "EDITED": "mine", "ADDED": "mine"}}
	if got := mergePod(&base, edited, current); !SamePod(&want, got) {
		t.Errorf("got %+v", got)
	}
	if got := mergePod(nil, edited, current); !SamePod(&edited, got) {
		t.Errorf("without a base: got %+v", got)
	}
}
