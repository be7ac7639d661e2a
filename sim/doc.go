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
// The types here are aliases, whose fields and methods are documented in sim/internal:
//
//	go doc github.com/vmreplay/vmreplay/sim/internal/scenario/simulator.Options
//	go doc github.com/vmreplay/vmreplay/sim/internal/scenario/run.Result
//	go doc -u github.com/vmreplay/vmreplay/sim/internal/scenario/run.loader # the methods of a Simulator
//
// Users also import these packages:
//
//   - lockstep/replaytest: searches for schedules that break a controller, from a Go test.
//   - lockstep and election: connect a binding, the file that starts a user's controller, to a run.
//   - apiserver, apiserver/fake and apiserver/crd: the simulated kube-apiserver, also behind a fake clientset.
//   - packs: the products that ship with this module.
//
// All other packages are implementation details, which may change in any release: see docs/contributing/architecture.md.
package sim
