package confirm

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

func TestUnsupportedPartsAreNamed(t *testing.T) {
	at := scenario.Pos{Line: 7}
	with := func(do event.Action) *scenario.Scenario {
		return &scenario.Scenario{Timeline: []scenario.Event{{Do: do, Pos: at}}}
	}
	for _, s := range []*scenario.Scenario{
		with(&event.SystemOutage{System: "db", For: time.Second}),
		with(&event.Restart{Process: "operator", Args: &[]string{}}),
		{Schedule: []scenario.Fault{{Fault: engine.Fault{Effect: fault.CalleeOutage(time.Second)}, Pos: at}}},
	} {
		if why := whyUnsupported(s); !strings.HasPrefix(why, "line 7: confirm cannot ") {
			t.Errorf("want a refusal with the line, got %q for %+v", why, s)
		}
	}
	if why := whyUnsupported(with(&event.Restart{Process: "operator"})); why != "" {
		t.Errorf("want a plain restart to be supported, got %q", why)
	}
}
