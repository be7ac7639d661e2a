// Package lockstep is the part of vmreplay that runs in the controller's own process. It runs
// programs in a testing/synctest bubble, where time is virtual, and blocks every API request, watch
// event and call to an external system until an Engine grants it.
//
// The bubble's first goroutine, called the root goroutine, runs a loop. It waits until all other
// goroutines are blocked (a quiescent point), collects the arrivals (requests, log lines and other
// messages from the programs), sorts them by their content, passes them to the engine and carries
// out the engine's actions. It then sleeps in virtual time until the time that the engine asked
// for, or until the next arrival.
//
// Sorting makes a run deterministic: between two quiescent points, arrivals come in whatever order
// the Go scheduler ran their goroutines.
//
// The one exception is discovery by REST mappers in programs built without the patched runtime,
// which is answered immediately: see Discoverer.
//
// The package imports only the standard library of Go 1.25, because it is also compiled into users'
// modules, whatever version of Kubernetes they use. For the same reason it is a single package.
// File name prefixes mark its parts:
//
//   - coordinator: synchronizes the bubbles of several processes
//   - ipc: child processes and their protocol
//   - pod: the environment, files and network of a program that runs its own main function
//   - rsa: keys from known primes
//   - stub: SQL, Redis, gRPC, pod exec and replaced functions, answered by the scenario or by fakes
//   - suite: what a test binary needs to run as a program
//   - trace: the functions, branches and statements that a run executes
//   - view: the private files that the kernel gives an isolated process and its programs
//   - watchdog: detection and diagnosis of hangs
//   - webhook: requests from the engine to a program's servers
package lockstep
