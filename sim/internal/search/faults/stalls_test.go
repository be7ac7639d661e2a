package faults

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// The variant all retries with a back-off, which has grown to minutes when the pod arrives. The variant none has dropped the key.
func TestTheBackOffAfterALongStallIsNoFinding(t *testing.T) {
	stall := fault.Schedule{{Point: "web-controller: deliver Pod default/a ADDED #1", Delay: 400 * time.Second}}
	for variant, isRed := range map[string]bool{"all": false, "none": true} {
		p := player(t, variant)
		if !p.run(stall).Red() {
			t.Fatalf("%s: want the run itself to miss its deadline", variant)
		}
		if first, again := p.PlayOne(stall), p.PlayOne(stall); first.Red != isRed || again.Red != isRed || first.Hash != again.Hash {
			t.Errorf("%s: want two equal outcomes with Red = %v, got %+v and %+v", variant, isRed, first, again)
		}
	}
}
