package runquery

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// runOnConditions takes steps such as "billing reads; shipping Paid=True", in which a controller reads one Order or sets all its conditions.
func runOnConditions(steps string) *suite.TestRun {
	order := engine.Ref{Kind: "Order", Name: "web"}
	latest := objectWithConditions{racestest.ModelObject{Object: order, Value: "New=True"}}
	t := &suite.TestRun{}
	for i, step := range strings.Split(steps, ";") {
		who, what, _ := strings.Cut(strings.TrimSpace(step), " ")
		o := &suite.Operation{
			Point: engine.Point{Verb: suite.VerbRead}, Object: order, Origin: &wire.Origin{Actor: who, Queue: who},
			Worker: who + " web", At: time.Duration(i+1) * time.Second,
		}
		if what != "reads" {
			after := objectWithConditions{racestest.ModelObject{Object: order, Value: what}}
			o.Point.Verb = "patch"
			o.Changes = []engine.Change{{Ref: order, Before: latest, After: after}}
			latest = after
		}
		t.Operations = append(t.Operations, o)
	}
	return t
}

func TestWhatCountsAsALostUpdate(t *testing.T) {
	const both = "shipping reads; shipping Sent=True; billing Sent=True,Paid=True"
	const overwritten = "shipping reads; billing Paid=True; shipping Sent=True"
	for name, c := range map[string]struct {
		failing, passing string
		isLost           bool
	}{
		"a write after an old read":      {overwritten, both, true},
		"an item that is back":           {"billing Old=True; shipping reads; billing Paid=True; shipping Old=True", "shipping Sent=True", true},
		"a field that was seen":          {"billing Paid=True; shipping reads; shipping Sent=True", both, false},
		"a field that is kept":           {"shipping reads; billing Paid=True; shipping Paid=True,Sent=True; billing reads; billing Sent=True", both, false},
		"a field that comes back":        {overwritten + "; billing Sent=True,Paid=True", both, false},
		"a field that no run keeps":      {overwritten, "shipping Sent=True", false},
		"a field that the test has set":  {"shipping reads; test Paid=True; shipping Sent=True", both, false},
		"a write without a visible read": {"billing Paid=True; shipping Sent=True", both, false},
	} {
		racestest.ExpectEqual(t, name, HasLostUpdate(runOnConditions(c.failing), runOnConditions(c.passing)), c.isLost)
	}
}
