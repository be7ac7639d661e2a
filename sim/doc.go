// Package sim runs Kubernetes controllers against a simulated cluster in virtual time. Runs are
// deterministic: the same scenario, code, seed and schedule give the same trace.
//
//	simulator, err := sim.New(packs...)               // Kubernetes plus the given products
//	scenarios, err := simulator.Load("scenario.yaml") // errors name the file and line
//	result := sim.Run(t, scenarios[0], variant, sim.Options{Seed: 1})
//
// A [Pack] holds everything about one product: its kinds, fakes, external systems, and the controllers
// that scenarios run. A controller connects to a run with [RESTConfig], [Queue] or [PriorityQueue], and
// [Logger]. [Judge] is like [Run], but also verifies that a failure is reproducible.
//
// Most types here are aliases of types in sim/internal/simulator and sim/internal/run. Their fields and
// methods are public API, and are documented in full there:
//
//	go doc github.com/vmreplay/vmreplay/sim/internal/simulator.Options
//	go doc github.com/vmreplay/vmreplay/sim/internal/run.Result
//	go doc -u github.com/vmreplay/vmreplay/sim/internal/run.loader # the methods of a Simulator
//
// Users also import these packages:
//
//   - lockstep/replaytest: searches for schedules that break a controller, from a Go test.
//   - lockstep and election: connect a binding, the file that starts a user's controller, to a run.
//   - apiserver, apiserver/fake and apiserver/crd: the simulated kube-apiserver, also behind a fake clientset.
//   - packs: the products that ship with this module.
//
// The other packages are implementation details, as their first sentences say, although their released names keep
// working. These are the largest (see docs/contributing/architecture.md):
//
//   - story: the scenario language, with one file for each event, fault and check.
//   - engine: the event loop, which grants one request or watch event at a time.
//   - cluster: fakes of the standard cluster components, and a toolkit for writing more.
//   - search: finds schedules that make a scenario fail, and shrinks them.
//   - report: renders results as tables, JUnit and HTML, and traces as text.
//   - tree: builds and runs a controller from its own source tree, with patches.
//
// Only the packs, the command and the conformance tests may refer to a product, and imports between these
// packages have no cycle. The tests of internal/util/layout enforce both rules.
package sim
