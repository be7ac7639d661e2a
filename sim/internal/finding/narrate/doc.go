// Package narrate describes a failing run as the author of the operator would: what was injected, what is
// wrong in the cluster, and how the operator reacted. It writes from the typed values of the run, and
// reads no message.
//
// # Work queue keys
//
// The requests below a key are those of the goroutine that took the key, and of its descendants. A request that another
// goroutine sends for the reconcile, as on a shared connection, appears only in vmreplay show. A comparison within a
// loop, such as all(), does not say which field differs.
package narrate
