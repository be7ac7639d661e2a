package run

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/setting"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Simulator loads scenarios for a cluster that has the kinds, fakes and controllers of its packs.
// It is immutable, so concurrent runs may share it. Its methods are those of the embedded interface.
type Simulator struct{ loader }

// NewSimulator returns the Simulator that has the methods of l.
func NewSimulator(l loader) *Simulator { return &Simulator{l} }

// A loader has the methods of a Simulator. Package simulator implements them.
type loader interface {
	// Load reads and compiles scenarios. Each path is a file or a directory. With no paths, it loads
	// the built-in scenarios. An error in any file fails the whole call.
	Load(paths ...string) ([]*LoadedScenario, error)
	// Sources returns the files that Load would read for the given paths.
	Sources(paths ...string) ([]scenario.Source, error)
	// Compile validates a parsed scenario and prepares it to run.
	Compile(s *scenario.Scenario) (*LoadedScenario, error)
	// With returns a simulator that also has the CRDs in the given files and directories, which it
	// searches recursively. A CRD replaces a pack's definition of the same kind.
	With(crds ...string) (*Simulator, error)
	// ByDefault is like With, but the CRDs apply only to scenarios that name none themselves. Call it
	// after Usually.
	ByDefault(crds ...string) (*Simulator, error)
	// Usually returns a simulator with default settings, stubs and pod behaviour. Those that a scenario
	// defines itself take precedence.
	Usually(settings map[string]string, around scenario.Around) (*Simulator, error)
	// WithReal returns a simulator in which a real program replaces the named fake or controller type.
	// The objects in the manifests are installed with it. A replaced fake's process becomes one of the
	// scenario's controllers, and Options.Runner must run it.
	WithReal(part string, manifests ...string) (*Simulator, error)
	// WithSetups returns a simulator that finds the setups of given.operator in a folder.
	WithSetups(dir string) *Simulator
	// WithInstallations returns a simulator that adds to each scenario what the programs of its source trees need.
	WithInstallations(of func(tree string) syntax.Installation) *Simulator
	// WithNeighbours returns a simulator with real neighbours. It loads each scenario from the source that rewrite returns.
	WithNeighbours(all []NeighbourSetup, rewrite func(scenario.Source) scenario.Source) (*Simulator, error)

	// Catalog returns the controllers, kinds, fakes and settings that scenarios may refer to.
	Catalog() scenario.Catalog
	// Resources returns the kinds that the simulated API server knows.
	Resources() []kind.Resource
	// Subjects returns the controllers that scenarios can run, sorted by type.
	Subjects() []RunnableController
	// Settings returns the settings that scenarios may set, sorted by key.
	Settings() []setting.Parameter
	// CRDs returns the files and directories from which the simulator loaded CRDs.
	CRDs() []string
	// NamedCRDs is like CRDs, but leaves out those added by ByDefault. A path that both the project and the
	// scenario name is listed once.
	NamedCRDs() []string
}
