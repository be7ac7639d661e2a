// Package machine fakes virt-controller's VirtualMachine (VM) controller. It creates and deletes VMIs according to the run
// strategy, applies template changes to a running VMI where possible, and reports the result in the VM's status
// (kubevirt.md#order-of-a-vm-reconcile).
//
// Decisions are made by pure functions such as decide, printable and trims. A reconciliation calls
// them in KubeVirt's order, because races depend on that order: each write is scheduled separately,
// and each step sees the result of the previous one.
//
// It does not model instance types, hot-plugged interfaces, memory dumps,
// the firmware UUID, or adopting the generation of VMIs that predate the controller.
//
// It depends on packages fakekit, facts, hotplug, cache and launcher.
package machine
