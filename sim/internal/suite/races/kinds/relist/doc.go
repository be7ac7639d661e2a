// Package relist is the kind of fault that closes a controller's watch with 410 Gone, so that its informer lists again.
//
// The informer then reports only how the list differs from its cache. A create and an update arrive as one create, two updates
// as one, a deletion as a tombstone, and an object that has come and gone not at all. Like an injected error, the fault is
// our doing, and it gives a finding only if the cluster stays wrong. Package latestart says how a late start differs.
package relist
