// Package bubble runs programs in a testing/synctest bubble, and blocks each of their requests until the engine grants it.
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
// which is answered immediately: see protocol.Discoverer.
package bubble
