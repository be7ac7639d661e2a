package check

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestSettles(t *testing.T) {
	tests := []struct {
		name string
		play func(r *run)
		want verdict
	}{
		{"converged", func(r *run) { r.start().pod(20*ms, "Running") }, verdict{true, s, "nothing changed after 100ms"}},
		{"a no-op write", func(r *run) {
			r.start().observe(engine.Step{At: 200 * ms, Point: engine.Point{Process: "c", Verb: "update", Kind: "Pod", N: 1}})
		}, verdict{true, s, "nothing changed after 100ms"}},
		{"leases keep changing", func(r *run) { r.start().step(200*ms, "Lease", "d/l", "held") }, verdict{true, s, "nothing changed after 100ms"}},
		{"two writers that disagree", func(r *run) {
			r.start().pod(20*ms, "Running").pod(200*ms, "Pending").pod(300*ms, "Running").node(400*ms, "Ready")
		}, verdict{false, 200 * ms, "kubelet: update Pod d/p #1 at 200ms still changes an object: expected no changes after 100ms\n" +
			"  3 changes until 400ms, 2 of them: kubelet: update Pod d/p"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRun(t, Check{Name: "c", Demand: &Settles{100 * ms}})
			tt.play(r)
			wantVerdict(t, r.finish(s), tt.want)
		})
	}
}

// TestSettlesTooShort checks that a run that ends before the convergence deadline proves nothing.
func TestSettlesTooShort(t *testing.T) {
	r := newRun(t, Check{Name: "c", Demand: &Settles{2 * s}})
	r.start().pod(20*ms, "Running")
	wantVerdict(t, r.finish(s), verdict{false, s, "the run ended at 1s, before the cluster had to converge"})
}

// TestHeartbeat covers older controllers, which use an annotation for leader election.
func TestHeartbeat(t *testing.T) {
	elects := map[string]any{"metadata": map[string]any{"annotations": map[string]any{"control-plane.alpha.kubernetes.io/leader": "{}"}}}
	for kind, want := range map[string]bool{"Lease": true, "Event": true, "ConfigMap": true, "Endpoints": true, "Pod": false} {
		if got := Heartbeat(engine.ParseKey(kind, "d/l"), elects); got != want {
			t.Errorf("%s: %t, want %t", kind, got, want)
		}
	}
	if Heartbeat(engine.ParseKey("ConfigMap", "d/settings"), nil) {
		t.Error("a ConfigMap without a leader annotation is a heartbeat")
	}
}
