// Package coordinator executes a run whose programs are in several processes. An Ensemble starts the child processes of
// its Remotes, and keeps the virtual clocks of their bubbles synchronized, so the engine sees one stream of messages.
package coordinator
