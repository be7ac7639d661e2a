// Package capability names what a binary can do only because an optional patch of Go or of a library has applied.
//
// The builder leaves out a patch that does not fit, and writes the missing capabilities into the binary. Each run reports
// them, so that no verdict relies on a hook that was never called.
//
// # What each missing capability costs
//
// A patch of a library that the code does not import never matters. A test binary without envtest also does without
// wait-limits, queue-tracing, resync and cache-reads. The warning about a patch comes from the build, so an operator
// from the cache does not repeat it. test --replay, run and show refuse an untested race.
//
//   - specs and spec-failures: a search has no verdict, a saved race is untested, and diff reports the suite as not
//     compared. Without specs, test counts none, so --strict has no verdict unless another suite passes a test.
//   - wait-limits: a search has no verdict, a saved race is untested unless it still fails, and diff does not search
//     new specs for flakiness.
//   - queue-tracing: a search tries only delays, runs no probes and has no verdict, but reproduce works. A saved race
//     is untested if it fails a write or has a probe. The checks backoff and retriesBackOff are untested, and no key is
//     called dropped. try says that its causes are uncertain. diff compares no requeues, and has no verdict where it
//     needs one of those checks.
//   - resync: a search has no verdict once it finds a race, or excuses a failure after an injected error. A saved race
//     that fails a write is untested, unless it still fails.
//   - cache-reads: a finding may name another operation and get another ID, so a search that finds a race has no
//     verdict. try assumes that the operator reads every object that it watches.
//   - file-watchers, leak-checks, own-ports, own-assets and certificates: diff stops comparing a suite when one of its
//     tests fails.
//
// While any capability is missing, try and searches of scenarios call no baseline entry gone.
package capability
