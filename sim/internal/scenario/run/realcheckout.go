package run

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// A NeighbourSetup is what the simulated cluster needs for the real program of another product's checkout.
type NeighbourSetup struct {
	// Tree is the name by which a scenario's controller runs the program.
	Tree string
	// Plays is the fake or the type of controller that the program replaces. The program gets the latency of that fake.
	Plays string
	// Kinds replace every other definition of the same kinds. Placeholders have no schema, so they replace none.
	Kinds, Placeholders []kind.Resource
	// Objects exist from the start of each scenario that runs the program.
	Objects []scenario.Object
	// Singletons name the kinds whose Objects are left out if the scenario or an earlier neighbour has an object of that kind.
	Singletons []string
}

// HasRealNeighbour reports whether a scenario runs the program of a NeighbourSetup.
func (s *LoadedScenario) HasRealNeighbour() bool {
	return s.compiled != nil && s.compiled.HasRealNeighbour()
}
