// Package capability names what a binary can do only because an optional patch of Go or of a library has applied.
//
// The builder leaves out a patch that does not fit, and writes the missing capabilities into the binary. Each run reports
// them, so that the output can say what the run has lacked.
//
// # What each missing capability costs
//
// A patch of a library that the code does not import never matters. A test binary without envtest also does without
// wait-limits, queue-tracing, resync and cache-reads. The warning about a patch comes from the build, so an operator
// from the cache does not repeat it. test --replay, run and show refuse an untested race.
//
//   - specs: a search has no verdict, a saved race is untested, and diff reports the suite as not compared. test counts
//     no specs, so --strict has no verdict unless another suite passes a test. Two patches must be left out for this.
//   - spec-nodes: a saved probe of a spec is untested.
//   - spec-order: a search treats all specs as one Ordered container. A saved race that needs another order is untested,
//     and diff reports the suite as not compared.
//   - spec-plan: the Go test that runs the specs belongs to one shard.
//   - spec-failures: the failure of a spec is recorded when its node has ended, and has no stack.
//   - wait-limits: a search and the similar schedules of a replay have only short delays.
//   - queue-tracing: a search tries only delays, and runs no probes. A saved race is untested if it fails a write or has
//     a probe. The checks backoff and retriesBackOff are untested, and no key is called dropped. try says that its causes
//     are uncertain. diff compares no requeues, and has no verdict where it needs one of those checks.
//   - resync: a control run enqueues the keys of all work queues, and not first those of controller-runtime.
//   - cache-reads: a finding may name another operation and get another ID. try assumes that the operator reads every
//     object that it watches.
//   - file-watchers, leak-checks, own-ports, own-assets, certificates and shared-set-up: a test that fails without any
//     fault has no verdict, and diff stops comparing its suite. certificates matters only to a suite that starts programs,
//     and shared-set-up only under ginkgo -p.
//
// While any capability is missing, try and searches of scenarios call no baseline entry gone.
package capability
