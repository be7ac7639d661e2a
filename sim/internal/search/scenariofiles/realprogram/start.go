package realprogram

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// watchedTime is how long CheckStart watches a program after its start-up.
const watchedTime = 2 * time.Second

// CheckStart builds the program, which is a member of the cast, and runs it alone. It fails if the program hangs, exits or
// lacks a kind. Every scenario would fail then, although the code under test is not at fault.
func (c *RealCheckout) CheckStart(m *run.Simulator, cast checkout.Cast) error {
	at := scenario.Pos{File: c.Profile.Source()}
	alone, err := m.Compile(&scenario.Scenario{
		Pos: at, Metadata: scenario.Metadata{Name: "start"}, Until: c.Profile.Neighbour.StartUp + watchedTime,
		Controllers: []scenario.Controller{{Name: c.Name(), Type: scenario.TypeTree, Tree: c.Name(), Program: operator.Process, Pos: at}},
	})
	if err != nil {
		return err
	}
	e, err := cast.Ensemble(alone.Controllers, checkout.None)
	if err != nil {
		return err
	}
	r := simulator.Run(nil, alone, checkout.None, simulator.Options{Seed: 1, Runner: e.Run}) // only a program in this process needs a test
	if r.Status != run.Judged {
		return fmt.Errorf("expected a version of %s that starts with what the pack supplies, found a start without a verdict (%s): %s", c.Profile.Product, r.Status, r.Detail)
	}
	i := slices.IndexFunc(r.Checks, func(k check.Result) bool {
		return !k.OK && slices.Contains([]string{check.NoExit, check.NoPanic, check.Unserved}, k.Name)
	})
	if i < 0 {
		return nil
	}
	return fmt.Errorf("expected a version of %s that starts with what the pack supplies, found one that fails the check %s: %s\n"+
		"Check out a version that docs/reference lists, or describe the program in vmreplay.yaml as a tree with plays", c.Profile.Product, r.Checks[i].Name, r.Checks[i].Message)
}
