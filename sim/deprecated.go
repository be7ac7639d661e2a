package sim

import (
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/expr"
)

// The functions in this file use the built-in packs, which this package cannot import. They work in
// programs that import sim/scenario, and panic in others.

// Compile makes a scenario from scenario.Load ready to run.
//
// Deprecated: Use [Simulator.Load] or [Simulator.Compile] of packs.Simulator().
func Compile(s *story.Scenario) (*Story, error) { return run.BuiltinSimulator().Compile(s) }

// Subjects returns the built-in controllers, sorted by type. Each appears under its current type
// and under the type that it had in release 464d807.
//
// Deprecated: Use [Simulator.Subjects] of packs.Simulator().
func Subjects() []Subject { return run.BuiltinSimulator().Subjects() }

// Catalog returns the controllers, kinds, fakes and settings that scenarios can refer to.
//
// Deprecated: Use [Simulator.Catalog] of packs.Simulator().
func Catalog() story.Catalog { return run.BuiltinSimulator().Catalog() }

// Conditions returns the environment that compiles the expressions of scenarios.
//
// Deprecated: Use the Env field of packs.Simulator().Catalog().
func Conditions() *expr.Env { return run.BuiltinSimulator().Catalog().Env }
