// Package engine is the event loop of a run. It decides, one step at a time, which API request is answered, which watch event
// is delivered and which fake runs next, and it records these steps in a trace.
//
// An Engine is single-threaded. It never blocks, starts no goroutine and never reads a clock:
// The agent passes it the virtual time and the messages from the processes, and it returns actions.
// A run is therefore a pure function of the configuration and of the controllers' requests.
//
// All pending work is on one agenda, ordered by due time and then by insertion order. Each item is
// a decision with a stable name, its Point. The engine depends only on the messages of package protocol and the
// Server and Watch interfaces. It contains no API semantics and no fake.
//
// The subfolders hold what a run records, and what reads those records:
//
//   - apifault defines what a fault does to the Kubernetes API, on simulated and on real servers.
//   - callstack reads the call stacks that a run records.
//   - capability names what a binary can do only with an optional patch.
//   - jsonobj reads, copies, patches and compares objects that are decoded JSON.
//   - secretdata hides the data of Secrets in what vmreplay shows.
//   - state says what the cluster holds at a moment, how two moments differ, and which differences are masked.
//   - statetest writes runs down as text, for tests.
package engine
