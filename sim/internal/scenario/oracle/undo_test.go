package oracle_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

func TestAnUndoneStatusMustLeaveNoTrace(t *testing.T) {
	timeline := func(name string) []string {
		return events(createNamed("base", "external: true"), create("base: base"),
			setStatus("Site", "base", "address: north"), "name: "+name+", "+setStatus("Site", "base", "address: south"))
	}
	testHistories(t, []historyCase{
		{name: "the operator follows", quirks: "10s", events: timeline(action.UndoEvent)},
		{name: "the first status stays", quirks: "10s keeps-address", events: timeline(action.UndoEvent), fails: "path-independent: changed Site spec.address"},
		{name: "any other status is repeated", quirks: "10s keeps-address", events: timeline("moved")},
	})
}
