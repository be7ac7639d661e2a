package runquery

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestOnlyAPollThatRunsOutHasAShortLimit(t *testing.T) {
	stack := []wire.StackLine{{File: "a_test.go", Line: 1}}
	run := &suite.TestRun{End: 5 * time.Second, Failure: &wire.FailedAssertion{Stack: stack}}
	for _, at := range []time.Duration{0, 2 * time.Second, 4 * time.Second} {
		run.Operations = append(run.Operations, &suite.Operation{Raised: at, Origin: &wire.Origin{Actor: wire.ActorTest, Stack: stack}})
	}
	racestest.ExpectEqual(t, "wait", ExhaustedWait(run, run.End), run.End)
	run.Operations = run.Operations[1:]
	racestest.ExpectEqual(t, "wait that ends early", ExhaustedWait(run, run.End), 0)
}
