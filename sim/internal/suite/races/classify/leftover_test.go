package classify

import (
	"net/http"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestATerminatingLeftoverMisleadsASetUp(t *testing.T) {
	device := engine.Ref{Kind: "Device", Name: "shared"}
	origin := &wire.Origin{Actor: wire.ActorTest}
	get := &suite.Operation{Point: engine.Point{Verb: "get"}, Object: device, Origin: origin, Status: http.StatusOK}
	poll := &suite.Operation{Point: engine.Point{Verb: "get"}, Object: engine.Ref{Kind: "DNS"}, Origin: origin, Status: http.StatusOK}
	failing := &suite.TestRun{Operations: []*suite.Operation{get, poll}, Failure: &wire.FailedAssertion{}}
	for _, isTerminating := range []bool{false, true} {
		_, meeting := harmfulLeftover(failing, []Leftover{{Object: device, IsTerminating: isTerminating}})
		racestest.ExpectEqual(t, "the get is blamed", meeting == get, isTerminating)
	}
}
