// Package sim replays Kubernetes controllers against a simulated cluster in virtual
// time. It has the names that a Go test or an embedder types:
//
//	simulator, err := sim.New(packs...)       // what there is beside Kubernetes
//	stories, err := simulator.Load("story.yaml") // says where a file is wrong
//	result := sim.Run(t, stories[0], variant, sim.Options{Seed: 1})
//
// A Pack is everything about one product: kinds, stand-ins, systems that are not
// Kubernetes, and the controllers that stories run. Those bind themselves to a run by
// RESTConfig, Queue or PriorityQueue, and Logger. Judge is Run, and makes sure that a
// failure repeats.
//
// The packages around it, in the order in which somebody who writes a story meets them:
//
//   - story: the language, one file a word: events, faults and checks.
//   - search: finds the schedules that break a story, and shrinks them.
//   - report: results as tables, JUnit, pages, and a trace as text.
//   - tree: the same for a controller in its own source tree, with patches.
//   - packs: the products that come with the module.
//
// Behind them, for whoever changes how the cluster behaves:
//
//   - cluster: stand-ins for what every cluster has, and the kit for more.
//   - apiserver: the simulated kube-apiserver; conformance holds it against the real
//     one.
//   - engine: the loop, one decision at a time; a run is a pure function of its
//     configuration and of what the controllers ask.
//   - lockstep: the bubble in which controllers run, and the gate at which all their
//     requests wait. Beside it, election has their replicas elect a leader.
//
// No package but those of the packs, the command and the tests of real servers knows
// a product, and imports have no cycle: packs/architecture_test.go holds both.
package sim
