// Package ipam lets the fake of a CNI plug-in decide when a pod has its addresses, and which. The fake offers an
// AddressSource with Site.Offer. Without one, the fake kubelet gives each pod an address at once.
package ipam

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An AddressSource is the part of CNI ADD that finds a pod's addresses.
type AddressSource interface {
	// AddressesOf returns the pod's addresses with the primary one first, or why CNI ADD has to wait. If the source
	// returns neither, the kubelet chooses an address.
	//
	// The kubelet asks when CNI ADD starts and when the pod changes, and never for a pod with hostNetwork.
	AddressesOf(pod engine.Revision) ([]string, *AddressWait)
}

// An AddressWait says how CNI ADD waits for a pod that lacks an address.
type AddressWait struct {
	// Interval is the time between two polls. It must be positive unless Timeout is 0.
	Interval time.Duration
	// Timeout is the time after which CNI ADD fails. With 0, it fails at once.
	Timeout time.Duration
	// Log has the lines that the plug-in has logged when CNI ADD fails.
	Log []string
}
