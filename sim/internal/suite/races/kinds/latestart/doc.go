// Package latestart is the kind of fault that starts one controller late, while the test and the other controllers go on.
//
// The controller then meets the objects only in its initial list: it gets a create and an update as one create event, and
// never hears of an object that was deleted. Every controller meets that at each restart. Like an injected error, the fault
// is our doing, and it gives a finding only if the cluster stays wrong.
//
// A relist is never the same trial. It keeps the objects of the old cache, so that their changes arrive as updates and
// tombstones, and it marks no event as part of the initial list. It also holds back a cache that the test may be polling,
// so that the test waits and no events are merged. A mistake that both kinds find has one ID.
//
// The test binary carries the fault out: see wire.PlannedStart.
package latestart
