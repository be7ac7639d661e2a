package fault

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A search tries the fault only at calls to faked pods. Its effect is tested with the applications of
// package simulator.
func TestRestartPod(t *testing.T) {
	same(t, "tried at", []string(nil), triedAt(RestartPod(true)))
	m := Moment{Point: engine.Point{Process: "ctl", Verb: engine.VerbCall, Kind: engine.PodCallee("db", "default/db-0:80"), Detail: "GET", N: 1}}
	if !slices.ContainsFunc(m.Try(), func(t Trial) bool { return t.Effect == RestartPod(true) }) {
		t.Errorf("a search does not restart the pod at %s", m)
	}
}
