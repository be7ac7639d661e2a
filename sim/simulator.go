package sim

import (
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/simulator"
)

// A Simulator loads scenarios for a cluster that has the kinds, fakes and controllers of its packs.
// It is immutable, so concurrent runs may share it.
//
//   - Load reads and compiles scenario files, Sources lists those files, and Compile compiles a
//     parsed scenario.
//   - With and ByDefault return a copy with more CRDs, Usually one with default settings, and
//     WithReal one in which a real program replaces a fake component.
//   - Catalog, Resources, Subjects, Settings, CRDs and NamedCRDs describe what scenarios can refer
//     to.
type Simulator = run.Simulator

// New returns a simulator for Kubernetes and the given packs. It fails if two packs define the same name,
// or if a pack is incomplete.
func New(packs ...Pack) (*Simulator, error) { return simulator.New(packs...) }

// A Story is a compiled scenario. It is immutable, so concurrent runs may share it. It embeds the parsed
// *story.Scenario. Its Variants method lists the variants that it can run, Expected the checks that a
// variant is expected to fail, and Simulator returns the simulator that compiled it.
type Story = run.Story

// A Pack is everything that one product adds to the simulation: Kinds, fakes (StandIns), external Systems,
// Controllers, Bindings, a Library of scenarios, and admission hooks (Protects, Refuses).
type Pack = simulator.Pack

// A System is an external dependency of a pack's controllers, such as a database. Its Call function
// executes an operation, and IsRead marks the operations that take no virtual time.
type System = simulator.System

// A Subject is a controller that scenarios can run. Type is its name in scenarios, Variants are its sets
// of patches, and Run runs one process of it.
type Subject = run.RunnableController

// A Skeleton is the template from which `vmreplay new` writes a scenario for a Subject.
type Skeleton = run.Skeleton

// TypeTree is the type of a controller that package tree builds from its own source tree.
const TypeTree = run.TypeTree

// SeenFrom returns the path by which a scenario in dir refers to file: relative, with forward slashes.
func SeenFrom(dir, file string) string { return run.SeenFrom(dir, file) }
