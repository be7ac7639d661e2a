package migration

import (
	corev1 "k8s.io/api/core/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

// This file holds the event handlers that only variant Wake has.

// podUpdated enqueues the pod's migration if a field that settleMigration reads has changed. The
// kubelet updates a launcher pod's status often, and those updates are irrelevant.
func (c *Controller) podUpdated(before, after any) {
	old, _ := before.(*corev1.Pod)
	pod, _ := after.(*corev1.Pod)
	if old == nil || pod == nil {
		return
	}
	if factsOf(old) == factsOf(pod) {
		return
	}
	c.wakeMigration(pod)
	if migrationUID(old) != migrationUID(pod) || old.UID != pod.UID {
		c.wakeMigration(old)
	}
	if old.UID != pod.UID {
		// A relist hid the deletion of a pod and the creation of another with the same name.
		c.podDeleted(old)
	}
}

// podFacts holds the pod fields that the handlers base their decisions on.
type podFacts struct {
	uid, migration, app, node string
	deleting, ended           bool
}

func factsOf(pod *corev1.Pod) podFacts {
	return podFacts{
		uid:       string(pod.UID),
		migration: migrationUID(pod),
		app:       pod.Labels[kubevirtv1.AppLabel],
		node:      pod.Spec.NodeName,
		deleting:  pod.DeletionTimestamp != nil,
		ended:     ended(pod),
	}
}

func ended(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// wakeMigration immediately enqueues the migration that the pod was created for, regardless of its
// back-off. A migration that is not in the cache yet is enqueued by its own ADDED event, and by
// then the pod is in the cache.
func (c *Controller) wakeMigration(obj any) {
	pod, ok := obj.(*corev1.Pod)
	if !ok {
		return
	}
	for _, m := range indexed[*kubevirtv1.VirtualMachineInstanceMigration](c.migrations, byUID, migrationUID(pod)) {
		c.wakeNow(m)
	}
}

// wakeNow enqueues a migration without back-off.
func (c *Controller) wakeNow(m *kubevirtv1.VirtualMachineInstanceMigration) {
	key := nameOf(m)
	c.migrationQueue.Forget(key)
	c.migrationQueue.Add(key)
}

// migrationEnded enqueues the VM's other migrations when one finishes, because they may be waiting
// for it. This happens in the event handler because the cache already shows the final phase then,
// so the others do not wait again. A queue handler learns of the final phase from a live read. It
// would enqueue migrations that still see a stale cache and may have finished too, and they would
// enqueue each other until the cache caught up.
func (c *Controller) migrationEnded(before, after any) {
	old, _ := before.(*kubevirtv1.VirtualMachineInstanceMigration)
	m, _ := after.(*kubevirtv1.VirtualMachineInstanceMigration)
	if old == nil || m == nil || old.IsFinal() || !m.IsFinal() {
		return
	}
	c.wakeUnfinished(vmOfMigration(m))
}

// wakeUnfinished enqueues the VM's unfinished migrations. The migration handler must not call it,
// or two migrations could enqueue each other forever.
func (c *Controller) wakeUnfinished(vm string) {
	for _, m := range c.unfinished(vm, nil) {
		c.wakeNow(m)
	}
}

// migrationDeleted enqueues the migration's VM so that its ports are reconciled. A migration that
// is deleted before it finishes never reaches a final phase that would trigger this.
func (c *Controller) migrationDeleted(obj any) {
	if m, ok := obj.(*kubevirtv1.VirtualMachineInstanceMigration); ok {
		c.podQueue.Add(vmOfMigration(m))
	}
}
