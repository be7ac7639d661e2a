package cause

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A restart removes an object through a call to a database. The code that is responsible is that of the removal.
func TestCallThatChangesAnObjectIsAWrite(t *testing.T) {
	port := engine.Ref{Kind: "Port", Name: "shop"}
	call := func(caller string, changes ...engine.Change) engine.Step {
		return engine.Step{Point: engine.Point{Process: "operator", Verb: engine.VerbCall, Kind: "db"}, Exchange: &engine.Exchange{Callers: []string{caller}}, Changes: changes}
	}
	trace := &engine.Trace{Steps: []engine.Step{call("list.go:1 list"), call("collect.go:1 collect", engine.Change{Ref: port})}}
	q := stateInquiry{&inquiry{program: newProgram(map[string]bool{"operator": true}, trace)}}
	if q.program.isWrite(&trace.Steps[0]) {
		t.Error("want a call without changes to be no write")
	}
	v := &run.OracleFailure{Differences: []oracle.Difference{{Object: port}}, Probe: &run.Probe{Trace: trace, Second: 2}}
	if got := q.writeOf(v); got != &trace.Steps[1] {
		t.Errorf("want the call that has changed the port, got %+v", got)
	}
}
