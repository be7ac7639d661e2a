package migration

import (
	"cmp"
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/cache"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

// settleMigration handles the migration queue in variant Wake. It reconciles the VM's ports with
// the migration's current state.
func (c *Controller) settleMigration(ctx context.Context, key string) error {
	namespace, name, err := cache.SplitMetaNamespaceKey(key)
	if err != nil {
		c.log.Error(err, "not a key of a migration", "key", key)
		return nil
	}
	m, err := c.live.migration(ctx, namespace, name)
	if gone(err) {
		c.log.Info("the migration does not exist any more", "key", key)
		return nil
	}
	if err != nil {
		return err
	}
	if err := c.takeTurn(ctx); err != nil {
		return err
	}
	defer c.endTurn()
	vmi, err := c.vmiOrNil(ctx, m.Namespace, m.Spec.VMIName)
	if err != nil {
		return err
	}
	if m.IsFinal() {
		return c.settleEnded(ctx, m, vmi)
	}
	if m.Status.Phase == kubevirtv1.MigrationPending && hasHotpluggedVolume(vmi) {
		return c.settlePending(ctx, m, vmi)
	}
	if !m.TargetIsCreated() {
		c.drop(m, reason("phase of migration %s is %q: ports are set up from Scheduling on", key, m.Status.Phase))
		return nil
	}
	return c.settleUnfinished(ctx, m, vmi)
}

// settleUnfinished sets the migration options on the VM's ports, unless another migration owns the
// ports. It never removes options.
func (c *Controller) settleUnfinished(ctx context.Context, m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) error {
	route := c.plannedRoute(m, vmi)
	if missing := route.unknown(); missing != "" {
		return errors.New(missing)
	}
	if route.sameNode() {
		c.drop(m, reason("source and target node of migration %s are both %s", nameOf(m), route.source))
		return nil
	}
	if owner := c.owner(vmOfMigration(m), vmi, m); owner != nil && owner.UID != m.UID {
		c.drop(m, reason("the ports of VM %s are left to migration %s, which is not finished either", vmOfMigration(m), nameOf(owner)))
		return nil
	}
	return c.writeRoute(ctx, m, route, func(p LogicalSwitchPort) bool {
		return p.migrating(route.source, route.target)
	})
}

// settleEnded removes the port options that a finished migration left behind.
func (c *Controller) settleEnded(ctx context.Context, m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) error {
	vm := vmOfMigration(m)
	if owner := c.owner(vm, vmi, m); owner != nil {
		c.drop(m, reason("migration %s is %s, but the ports of VM %s are needed by migration %s", nameOf(m), m.Status.Phase, vm, nameOf(owner)))
		return nil
	}
	return c.release(ctx, vm, nodeOf(vmi))
}

// settleVM handles the pod queue in variant Wake. It runs after a launcher pod or a migration of
// the VM was deleted.
func (c *Controller) settleVM(ctx context.Context, vm string) error {
	namespace, name, err := cache.SplitMetaNamespaceKey(vm)
	if err != nil {
		c.log.Error(err, "not a key of a VM", "key", vm)
		return nil
	}
	if err := c.takeTurn(ctx); err != nil {
		return err
	}
	defer c.endTurn()
	defer c.wakeUnfinished(vm)
	vmi, err := c.vmiOrNil(ctx, namespace, name)
	if err != nil {
		return err
	}
	// Only the migration handler sets ports up, because it reads the migration from the API
	// server. A stale cache may show a finished migration as unfinished.
	if owner := c.owner(vm, vmi, nil); owner != nil {
		c.log.Info("the ports are needed by a migration, its options stay", "key", vm, "migration", nameOf(owner))
		return nil
	}
	node := nodeOf(vmi)
	if !c.hasLauncher(vm) {
		// The VMI's status may be out of date: a VM without a live pod has stopped.
		node = ""
	}
	return c.release(ctx, vm, node)
}

// release pins the VM's ports to node, or removes their options if node is empty. It writes only
// the ports that need a change.
func (c *Controller) release(ctx context.Context, vm, node string) error {
	right, write := LogicalSwitchPort.clean, c.ovn.CleanMigrateOptions
	if node != "" {
		right = func(p LogicalSwitchPort) bool { return p.pinned(node) }
		write = func(ctx context.Context, port string) error { return c.ovn.ResetMigrateOptions(ctx, port, node) }
	}
	total, written, err := c.updatePorts(ctx, vm, right, func(port string) error { return write(ctx, port) })
	if err == nil {
		c.log.Info("no migration needs the ports", "key", vm, "chassis", node, "ports", total, "written", written)
	}
	return err
}

// owner returns the unfinished migration that owns the VM's ports, which is one whose nodes are
// known and differ. KubeVirt allows several such migrations only until one is handed over; in that
// case owner prefers the one in the VMI's migrationState, then the newest. If live is not nil, it
// replaces the cached migration of the same name.
func (c *Controller) owner(vm string, vmi *kubevirtv1.VirtualMachineInstance, live *kubevirtv1.VirtualMachineInstanceMigration) *kubevirtv1.VirtualMachineInstanceMigration {
	var owner *kubevirtv1.VirtualMachineInstanceMigration
	for _, m := range c.unfinished(vm, live) {
		if !c.plannedRoute(m, vmi).moves() {
			continue
		}
		if owns(m, vmi.Status.MigrationState) {
			return m
		}
		owner = m
	}
	return owner
}

// unfinished returns the VM's unfinished migrations, oldest first.
func (c *Controller) unfinished(vm string, live *kubevirtv1.VirtualMachineInstanceMigration) []*kubevirtv1.VirtualMachineInstanceMigration {
	all := indexed[*kubevirtv1.VirtualMachineInstanceMigration](c.migrations, byVM, vm)
	if live != nil {
		all = slices.DeleteFunc(all, func(m *kubevirtv1.VirtualMachineInstanceMigration) bool { return m.Name == live.Name })
		all = append(all, live)
	}
	all = slices.DeleteFunc(all, (*kubevirtv1.VirtualMachineInstanceMigration).IsFinal)
	slices.SortFunc(all, func(a, b *kubevirtv1.VirtualMachineInstanceMigration) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// plannedRoute returns the source and target nodes of a migration. If the VMI's migrationState
// belongs to this migration, KubeVirt has chosen the target pod, and the target node comes from
// that state.
func (c *Controller) plannedRoute(m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) route {
	r := routeOf(m, vmi, c.targetPod(m))
	if vmi == nil {
		return r
	}
	if state := vmi.Status.MigrationState; owns(m, state) && state.TargetNode != "" {
		r.target, r.noTarget = state.TargetNode, ""
	}
	return r
}

// targetPod returns the pod that the VM migrates to, or nil. It skips attachment pods, which also
// carry the migration's label. Pods that have ended or are being deleted rank lowest, and pods
// without a node next. virt-controller creates a second pod if it does not see the first one for a
// long time, so the oldest pod wins a tie: a later pod must not take the ports from one that is
// waiting for its network.
func (c *Controller) targetPod(m *kubevirtv1.VirtualMachineInstanceMigration) *corev1.Pod {
	var best *corev1.Pod
	for _, pod := range c.migrationPods(m) {
		if pod.Labels[kubevirtv1.AppLabel] == attachment {
			continue
		}
		if best == nil || rank(pod) > rank(best) ||
			rank(pod) == rank(best) && pod.CreationTimestamp.Before(&best.CreationTimestamp) {
			best = pod
		}
	}
	return best
}

func rank(pod *corev1.Pod) int {
	r := 0
	if pod.Labels[kubevirtv1.AppLabel] == launcher {
		r += 8
	}
	if !ended(pod) {
		r += 4
	}
	if pod.DeletionTimestamp == nil {
		r += 2
	}
	if pod.Spec.NodeName != "" {
		r++
	}
	return r
}

// hasLauncher reports whether the cache has a launcher pod of the VM that has not ended.
func (c *Controller) hasLauncher(vm string) bool {
	return slices.ContainsFunc(indexed[*corev1.Pod](c.pods, byVM, vm), func(pod *corev1.Pod) bool { return !ended(pod) })
}

// nodeOf returns the node that the VM runs on, or "" if it is not running.
func nodeOf(vmi *kubevirtv1.VirtualMachineInstance) string {
	if vmi == nil || vmi.IsFinal() {
		return ""
	}
	return vmi.Status.NodeName
}

// vmiOrNil reads a VMI from the API server. It returns nil without an error if the VMI does not
// exist.
func (c *Controller) vmiOrNil(ctx context.Context, namespace, name string) (*kubevirtv1.VirtualMachineInstance, error) {
	vmi, err := c.live.instance(ctx, namespace, name)
	if gone(err) {
		return nil, nil
	}
	return vmi, err
}

// takeTurn acquires the lock that the two workers share, or fails when ctx is done.
func (c *Controller) takeTurn(ctx context.Context) error {
	select {
	case c.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *Controller) endTurn() { <-c.turn }
