package ask

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// The operator reads an optional variable, lists a ConfigMap that is missing, and exits.
func TestTheNearestReadIsBlamed(t *testing.T) {
	at := func(line int) []callstack.Frame {
		return []callstack.Frame{{File: "main.go", Function: "main.main", Line: line}}
	}
	e := &evidence{subject: &setup.OperatorUnderTest{}, sample: &discover.Sample{}, stage: guess.Exits, site: at(16)[0]}
	list := e.suspectOf(diagnose.Read{Type: diagnose.Object, Kind: "ConfigMap", Selector: "config=image", Callers: at(14)})
	e.suspects = []suspect{{Read: diagnose.Read{Type: diagnose.Variable, Name: "OPTIONAL", Missing: true, Direct: true, Callers: at(10)}}, list}
	if got := e.preceding(); got == nil || got.Kind != "ConfigMap" || !got.Missing {
		t.Errorf("want the missing ConfigMap, got %+v", got)
	}
}
