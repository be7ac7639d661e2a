// Package agent and its subfolders are the part of vmreplay that runs inside the tested process. They run programs in a
// testing/synctest bubble, where time is virtual, and block every API request, watch event and call to an external system
// until the engine grants it.
//
// These packages import only each other and the standard library of Go 1.25, because package copies compiles them into
// users' modules, whatever version of Kubernetes those use. Users reach them through sim/lockstep.
//
// This package holds what a program sees: a Program, its Env and its Pod. The subfolders, from the bottom up:
//
//   - protocol defines what the programs and the engine say to each other. The simulator needs little else.
//   - ipc carries those messages between a parent process and its children.
//   - self says what this process is: a child, a replica, a suite, or a build with the patched runtime.
//   - goroutine reads goroutines' stacks, labels and bubbles.
//   - detector hides the simulation from the race detector.
//   - hostfile reaches the host's files without package os, which redirects a pod's.
//   - rsakey makes RSA keys from known primes.
//   - filewatch gives file watchers their events before virtual time advances.
//   - tracing records the code that a run executes, and the inputs that it reads.
//   - watchdog detects and diagnoses hangs.
//   - view has the kernel give an isolated process private files.
//   - network is a pod's in-memory network, with the stubs of SQL, Redis, gRPC and pod exec, and the calls of webhooks.
//   - bubble is the run loop. Start here.
//   - pod runs a main function or a suite, with the files, environment and programs of a pod.
//   - coordinator starts or forks the child processes and keeps their clocks together. It runs in vmreplay's own process.
//
// The tests of package agent_test run these parts together.
package agent
