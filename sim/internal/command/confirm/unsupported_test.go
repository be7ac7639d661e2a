package confirm

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/event"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

func TestUnsupportedPartsAreNamed(t *testing.T) {
	at := story.Pos{Line: 7}
	with := func(do event.Action) *story.Scenario {
		return &story.Scenario{Timeline: []story.Event{{Do: do, Pos: at}}}
	}
	for _, s := range []*story.Scenario{
		with(&event.SystemOutage{System: "db", For: time.Second}),
		with(&event.Restart{Process: "operator", Args: &[]string{}}),
		{Schedule: []story.Fault{{Fault: engine.Fault{Effect: fault.CalleeOutage(time.Second)}, Pos: at}}},
	} {
		if why := whyUnsupported(s); !strings.HasPrefix(why, "line 7: confirm cannot ") {
			t.Errorf("want a refusal with the line, got %q for %+v", why, s)
		}
	}
	if why := whyUnsupported(with(&event.Restart{Process: "operator"})); why != "" {
		t.Errorf("want a plain restart to be supported, got %q", why)
	}
}
