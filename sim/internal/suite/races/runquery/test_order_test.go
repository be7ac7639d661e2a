package runquery

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// runWithLateEvent returns a run in which an actor writes the Order web, and its event is late. Meanwhile, a reconcile of the
// key web reads objects of some kinds with that name.
func runWithLateEvent(actor string, readKinds ...string) []*suite.Operation {
	run := runOfWrites(actor + " Order web 1").Operations
	written := run[0]
	run = append(run, &suite.Operation{
		Point: engine.Point{Verb: engine.VerbDeliver}, Object: written.Object, Origin: &wire.Origin{},
		Raised: written.At, Fault: engine.Fault{Point: "late", Delay: time.Second},
	})
	for _, kind := range readKinds {
		run = append(run, &suite.Operation{
			Point: engine.Point{Verb: suite.VerbRead}, Object: engine.Ref{Kind: kind, Name: "web"}, Origin: &wire.Origin{Actor: wire.ActorController},
			Worker: "orders web", At: written.At + time.Millisecond,
		})
	}
	return run
}

func TestWhoseWritesAreLate(t *testing.T) {
	racestest.ExpectEqual(t, "a write of the test", DelaysOnlyTestWrites(runWithLateEvent(wire.ActorTest)), true)
	racestest.ExpectEqual(t, "a write of a controller", DelaysOnlyTestWrites(runWithLateEvent(wire.ActorController)), false)
	racestest.ExpectEqual(t, "no fault", DelaysOnlyTestWrites(runOfWrites("test Order web 1").Operations), false)
}

func TestOnlyTheKeysOwnObjectIsReconciledBeforeItsEvent(t *testing.T) {
	own := runWithLateEvent(wire.ActorTest, "Order", "Secret")
	racestest.ExpectEqual(t, "the first read is stale", ReconciledBeforeItsEvent(own) == own[2], true)
	dependency := runWithLateEvent(wire.ActorTest, "Customer", "Order")
	racestest.ExpectEqual(t, "a dependency with the same name is stale", ReconciledBeforeItsEvent(dependency) == nil, true)
}
