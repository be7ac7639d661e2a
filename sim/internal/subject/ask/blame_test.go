package ask

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/reads"
	"github.com/vmreplay/vmreplay/sim/internal/subject/guess"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/world/callstack"
)

// The operator reads an optional variable, lists a ConfigMap that is missing, and exits.
func TestTheNearestReadIsBlamed(t *testing.T) {
	at := func(line int) []callstack.Frame {
		return []callstack.Frame{{File: "main.go", Function: "main.main", Line: line}}
	}
	e := &evidence{subject: &prepare.OperatorUnderTest{}, sample: &discover.Sample{}, stage: guess.Exits, site: at(16)[0]}
	list := e.suspectOf(reads.Read{Type: reads.Object, Kind: "ConfigMap", Selector: "config=image", Callers: at(14)})
	e.suspects = []suspect{{Read: reads.Read{Type: reads.Variable, Name: "OPTIONAL", Missing: true, Direct: true, Callers: at(10)}}, list}
	if got := e.preceding(); got == nil || got.Kind != "ConfigMap" || !got.Missing {
		t.Errorf("want the missing ConfigMap, got %+v", got)
	}
}
