// Package singlerun tells the caches and the garbage collector that the process makes only one run.
//
// The runs of a search write the same objects, so large caches save most of their work. A single run does not come back to
// the objects of a test that has ended, and the same caches would only make its memory grow.
package singlerun

import "sync/atomic"

var isActive atomic.Bool

// Begin makes IsActive true until end is called.
func Begin() (end func()) {
	isActive.Store(true)
	return func() { isActive.Store(false) }
}

// IsActive reports whether a single run is in progress. No result may depend on the answer.
func IsActive() bool { return isActive.Load() }
