// Package virtcontroller fakes KubeVirt's virt-controller: four controllers that share one cache, each with its own queue.
// The VM and VMI controllers are in subpackages. This package holds the evacuation controller, and the migration controller with the
// whole state machine of a VirtualMachineInstanceMigration (kubevirt.md#migration-phases).
//
// The order of steps is part of the contract, because other controllers depend on it. A reconcile
// of a migration lists the target pods, then acts, then derives the phase from the pods that it
// listed before acting. Where KubeVirt versions handle migrations differently, the package follows
// the newer one unless a comment says otherwise. It does not model backend
// storage, decentralized migrations, migration policies, queue priorities or the queue's overall
// rate limit.
//
// The package depends on fakekit, facts, hotplug and its own subpackages, and on no other fake component.
package virtcontroller
