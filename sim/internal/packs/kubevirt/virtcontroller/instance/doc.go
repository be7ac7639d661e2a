// Package instance fakes virt-controller's VirtualMachineInstance (VMI) controller. It creates launcher pods, derives each
// VMI's phase from its pod, and removes the VMI's finalizer when its pods are gone (kubevirt.md#phases-of-a-vmi).
//
// A reconcile first creates or deletes pods and then writes the status, so a pod that it just
// created moves the VMI to Scheduling. A reconcile does nothing while the event for one of the
// controller's own writes is outstanding.
//
// Of the volumes, it models claims, DataVolumes and hot-plugged ones (kubevirt.md#hot-plugged-volumes). It does not model
// topology hints, backend storage, or CPU and memory hotplug in progress.
//
// It depends on packages fakekit, facts, hotplug, cache and launcher.
package instance
