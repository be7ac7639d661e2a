// Package garbage stands for the garbage collector of kube-controller-manager, by the rules of
// kubernetes.md#garbage-collection.
//
// The real one keeps a cache of every kind, which would cost each run over a hundred requests, and
// takes dependents in the order of a map. This one hears of writes as they are made, and has steps
// only for an object that it has to write. Each is a decision of its own, so the dependents of one
// owner can go in any order.
package garbage
