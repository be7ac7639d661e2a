// Package queuemetrics switches off the metrics of client-go's work queues. A queue with metrics
// wakes twice in every second of virtual time, which dominates runs in which hours pass.
//
// Other packages install a metrics provider when they are initialized. This package imports nothing
// but the work queues, and its path sorts before theirs, so Go initializes it first.
package queuemetrics

import (
	_ "unsafe" // for go:linkname

	"k8s.io/client-go/util/workqueue"
)

//go:linkname provider k8s.io/client-go/util/workqueue.globalMetricsProvider
var provider workqueue.MetricsProvider

// none is client-go's initial provider, the only one for which a queue starts no ticker.
var none workqueue.MetricsProvider

func init() { none = provider }

// Disable leaves the queues that are created from now on without metrics.
func Disable() { provider = none }
