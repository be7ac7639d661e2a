package kubelet

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/ipam"
)

// assignedAddresses asks the cluster's AddressSource, if the pod needs one.
func (w *worker) assignedAddresses() ([]string, *ipam.AddressWait) {
	if w.k.addressSource == nil || fakekit.Bool(w.pod.Content(), "spec", "hostNetwork") {
		return nil, nil
	}
	return w.k.addressSource.AddressesOf(w.pod.Revision)
}

// addNetwork starts CNI ADD, which waits first for the pod's addresses and then for its ports.
func (w *worker) addNetwork() {
	w.setState(addressing)
	w.added = w.k.Gate.Elapsed()
	w.addressWait = w.pollAddresses()
	if w.addressWait != nil {
		timeout := w.addressWait.Timeout
		w.timer("CNI ADD found no address after "+timeout.String(), timeout, w.addressesFailed)
	}
}

// pollAddresses continues CNI ADD if the pod has its addresses. Otherwise it returns why the pod waits.
func (w *worker) pollAddresses() *ipam.AddressWait {
	addresses, wait := w.assignedAddresses()
	if wait == nil {
		w.ips = addresses
		w.addPorts()
	}
	return wait
}

// syncAddressWait schedules the first poll that will see the addresses.
func (w *worker) syncAddressWait() {
	if _, wait := w.assignedAddresses(); wait != nil {
		w.addressWait.Log = wait.Log // the pod may now lack something else
		return
	}
	w.schedulePoll("CNI ADD address poll", w.addressWait.Interval, w.addressWait.Timeout, func() { w.pollAddresses() })
}

func (w *worker) addressesFailed() {
	w.logErrors(w.addressWait.Log)
	w.retrySandbox()
}

// syncAddresses completes the status of a pod that a scenario has defined as running, but without an address.
func (w *worker) syncAddresses() {
	if len(w.ips) > 0 {
		return
	}
	addresses, _ := w.assignedAddresses()
	if len(addresses) == 0 {
		return
	}
	w.ips = addresses
	w.send(func(content map[string]any, _ time.Time) bool {
		setAddresses(content, "podIP", "podIPs", addresses)
		return true
	}, nil)
}
