// Package synthesis makes what a repository has no example of: the smallest valid object of a kind, a status that
// reports readiness, and labels that match a selector.
package synthesis
