package fault

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestChance(t *testing.T) {
	check(t, want{
		entry: "chance: maps, draw: 2", effect: Chance{"maps", 2},
		text:  "runs with a different map iteration order",
		at:    "ctl: list Pod #1",
		steps: reference,
		tried: []string{"ctl: start #1"},
	})
	got := Chances([]engine.Fault{{Effect: Clock(1)}, {}, {Effect: Chance{"goroutines", 3}}, {Effect: Chance{Of: "maps"}}})
	if want := (protocol.Chances{protocol.Maps: 1, protocol.Goroutines: 3}); got != want {
		t.Errorf("got the runtime seeds %v, want %v", got, want)
	}
}
