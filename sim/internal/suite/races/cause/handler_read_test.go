package cause

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestAStaleReadOfAnEventHandlerIsTheCauseUnlessAReconcileFollows(t *testing.T) {
	namespace := engine.Ref{Kind: "Namespace", Name: "shop"}
	late := &suite.Operation{
		Point: engine.Point{Verb: engine.VerbDeliver, Kind: namespace.Kind}, Object: namespace, Origin: &wire.Origin{},
		Raised: time.Second, At: 3 * time.Second, Fault: engine.Fault{Point: "late", Delay: 2 * time.Second},
	}
	read := func(object engine.Ref, at time.Duration, by wire.Origin) *suite.Operation {
		by.Stack = []wire.StackLine{{File: "route.go", Line: 1}}
		return &suite.Operation{Point: engine.Point{Verb: suite.VerbRead}, Object: object, Origin: &by, Raised: at, At: at}
	}
	handler, reconcile := wire.Origin{HandlesEvent: true}, wire.Origin{Reconciles: true}
	stale := read(namespace, 2*time.Second, handler)
	for name, c := range map[string]struct {
		run     []*suite.Operation
		isFound bool
	}{
		"a stale read":           {[]*suite.Operation{late, stale, read(namespace, 4*time.Second, reconcile)}, true},
		"a read after the event": {[]*suite.Operation{late, read(namespace, 4*time.Second, handler)}, false},
		"another object":         {[]*suite.Operation{late, read(engine.Ref{Kind: "Namespace", Name: "other"}, 2*time.Second, handler)}, false},
		"a stale reconcile":      {[]*suite.Operation{late, stale, read(namespace, 2*time.Second, reconcile)}, false},
	} {
		got, _ := staleHandlerRead(c.run)
		racestest.ExpectEqual(t, name, got == stale, c.isFound)
		racestest.ExpectEqual(t, name+": any read", got != nil, c.isFound)
	}
}
