package state

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

var ref = engine.ParseKey(LeaseKind, "system/lock")

type heldBy string

func (heldBy) Ref() engine.Ref { return ref }
func (heldBy) Version() uint64 { return 1 }
func (h heldBy) Content() map[string]any {
	return map[string]any{"spec": map[string]any{"holderIdentity": string(h), "leaseDurationSeconds": int64(15)}}
}

func write(second time.Duration, process string, from, to heldBy) engine.Step {
	return engine.Step{At: second * time.Second, Point: engine.Point{Process: process, Verb: "update"}, Changes: []engine.Change{{Ref: ref, Before: from, After: to}}}
}

func TestElection(t *testing.T) {
	acquired := write(1, "a", "", "pod_1234")
	restarted := engine.Step{At: 3 * time.Second, Point: engine.Point{Process: "a", Verb: engine.VerbStart}}
	for name, test := range map[string]struct {
		then   []engine.Step
		now    time.Duration
		holder string
		lost   bool
	}{
		"leads":          {nil, 3, "a", false},
		"cannot renew":   {nil, 11, "a", true},
		"replaced":       {[]engine.Step{write(2, "b", "pod_1234", "pod-2_5678")}, 3, "b", true},
		"stolen":         {[]engine.Step{write(2, engine.User, "pod_1234", "b")}, 3, "b", true},
		"released":       {[]engine.Step{write(2, "a", "pod_1234", "")}, 3, "", false},
		"acquired again": {[]engine.Step{write(2, engine.User, "pod_1234", "b"), write(20, "a", "b", "pod_1234")}, 21, "a", false},
		"restarted":      {[]engine.Step{write(2, engine.User, "pod_1234", "b"), restarted}, 30, "b", false},
	} {
		e := ElectionAfter(&engine.Trace{Steps: append([]engine.Step{acquired}, test.then...)}, ref.Key(), []string{"a", "b"})
		if lost := e.Lost("a", test.now*time.Second); e.Holder != test.holder || lost != test.lost {
			t.Errorf("%s: want holder %q and lost %v, got %q and %v", name, test.holder, test.lost, e.Holder, lost)
		}
	}
}

func TestTakenNeedsARenewal(t *testing.T) {
	run := &engine.Trace{Steps: []engine.Step{write(1, "a", "", "pod")}}
	if key := Taken(run, "a"); key != "" {
		t.Errorf("without a renewal: got %q", key)
	}
	run.Steps = append(run.Steps, write(3, "a", "pod", "pod"))
	if own, other := Taken(run, "a"), Taken(run, "b"); own != ref.Key() || other != "" {
		t.Errorf("got %q for the leader and %q for another process", own, other)
	}
}
