// Package confirm wires up "vmreplay confirm", which replays a finding on a real kube-apiserver, or compares what the
// samples become there with the simulation.
//
// The simulated run comes first. It tells which checks fail, which kinds and fakes are used, and how long the operator
// sleeps. Package realtime then makes the same run with an ordinary build of the operator, and judge compares the two
// results.
//
// The files race*.go do the same for the finding of a suite, whose real runs realrun.Run makes. The files probe*.go
// serve the finding of a probe, for which a real run must show a symptom in place of a failure.
//
// # Waiting
//
// confirm skips to the scenario's next step once, for the time of --settle, nothing has changed and no operator has
// used more than a fifth of a core. The output shows the scenario's clock, so a step "at 120s" may have come after a
// few real seconds.
//
// Some waits cannot be shortened:
//
//   - If the simulated operator slept for 30 s on its way to the failure, every real wait is 30 s longer.
//   - A check for a loop takes its whole time.
//   - If the real run contradicts the simulated one, the scenario runs again with its full waits, because some checks
//     depend on time. For example, an error may have to be logged for minutes.
//
// If the simulated run passes, as it does after a fix, any check that fails on the real servers confirms the finding. A
// finding that needs more real time than --for cannot be tried. A finding that a field has no effect cannot be tried.
// It rests on two runs being the same in every step, and real runs never are.
//
// vmreplay confirm --samples compares each sample's status, children, pods, rejected requests and failed checks in the
// simulation and on the real servers. It leaves out conflicts, requests for missing objects, and what oracles ignore.
//
// The exit code is 1 if there is a difference, and 3 if a sample cannot be tried. Text that depends on the current time
// or on the order of a Go map can differ even if the simulation is right.
//
// # Findings of suites
//
// For a finding of vmreplay test, confirm runs the spec and its predecessors on real envtest, with new servers each
// time. If the finding has faults, the spec must first pass without them in one of three tries. Up to three runs with
// the faults follow. Their delays grow, because the saved ones are the shortest that suffice in the simulation. A delay
// grows to at most 3 s, and to 30% of the spec's shortest Eventually timeout. All delays together grow to at most 65%
// of that timeout, which counts as 3 s in a test without Gomega.
//
// A real run lacks a part of the finding if a fault never applied, or if the finding has fakes, an order of goroutines,
// or the order of maps of a seed other than 1. The test binary imposes the faults itself, so requests of programs that
// it starts get none. After the verdict, the suite has 10 seconds to clean up.
//
// # Findings of probes
//
// The finding of a probe fails no assertion, so confirm looks for its symptom. A simulated run comes first, and names
// the rule and the kind of the object. The test then stops at the same place on real envtest, and the probe takes the
// same steps with real requests. Those have the credentials of the test's first request. Up to three runs are made. The
// symptoms are:
//
//   - for a lost wake-up, a controller's write to an object of that kind after the probe enqueues every key, if it has
//     left the kind alone for a second before. A change of timestamps alone does not count;
//   - for an unwatched child, the same with a creation;
//   - for a stuck deletion, an object of that kind that is still terminating, with a finalizer that is not one of
//     Kubernetes;
//   - for a write by a namesake, a controller's change of an object that still belongs to the deleted owner;
//   - for a panic, one at the same line. If the panic ends the binary in the simulation, any crash counts.
//
// The verdict is "not confirmed" if the symptom shows in no run. If the simulated run passes, as it does after a fix,
// that is the verdict too, and no real run is made. The finding "cannot be tried" if no run takes all steps, for
// example because the test fails first or the server refuses the deletion, or if the real runs lack a part of the
// finding.
//
// A real run is weaker evidence than the simulated one in two ways, and the output states both:
//
//   - Waits are short. Where the simulation waits 2 minutes without a change, a real run waits 3 s. For a stuck
//     deletion it waits 5 s more, in place of 20 minutes. Only the simulation shows that no later timer repairs the
//     state.
//   - Envtest has no garbage collector and no protection of volumes. The probe itself deletes the objects whose owners
//     are all gone, and finishes deletions in the foreground. It removes the protection finalizers of deleted claims
//     and volumes, even of those in use. It knows only the objects that the test binary has created, and does not
//     orphan dependents.
package confirm
