package migration

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/cache"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

// handleMigration handles the migration queue in every variant except Wake. It acts on the
// migration's current phase, which may be later than the phase in the event. Returning nil drops
// the key, even if the ports were not set up.
func (c *Controller) handleMigration(ctx context.Context, key string) error {
	namespace, name, err := cache.SplitMetaNamespaceKey(key)
	if err != nil {
		c.log.Error(err, "not a key of a migration", "key", key)
		return nil
	}
	m, err := c.live.migration(ctx, namespace, name)
	if err != nil {
		return err
	}
	if m.Status.MigrationState == nil {
		c.drop(m, reason("status.migrationState of migration %s is not set (phase %q)", key, m.Status.Phase))
		return nil
	}
	vmi, err := c.live.instance(ctx, m.Namespace, m.Spec.VMIName)
	if err != nil {
		return err
	}
	switch m.Status.Phase {
	case kubevirtv1.MigrationScheduling:
		return c.setUp(ctx, m, vmi)
	case kubevirtv1.MigrationSucceeded, kubevirtv1.MigrationFailed:
		return c.finish(ctx, m, vmi)
	}
	c.drop(m, reason("phase of migration %s is %q: only Scheduling, Succeeded and Failed change ports", key, m.Status.Phase))
	return nil
}

// setUp allows both the source and the target node to claim the VM's ports.
func (c *Controller) setUp(ctx context.Context, m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) error {
	pods := c.migrationPods(m)
	if len(pods) == 0 {
		return c.retryOrDrop(m, c.variant.retriesPod(), noPod(m))
	}
	// The upstream handler takes the first pod listed, without distinguishing the launcher from the
	// attachment pods of hot-plugged volumes. Its cache lists pods in map order, which differs on
	// each attempt. The model stays deterministic by rotating through the pods.
	route := routeOf(m, vmi, pods[c.migrationQueue.NumRequeues(nameOf(m))%len(pods)])
	if missing := route.unknown(); missing != "" {
		return c.retryOrDrop(m, c.variant.retriesNode(), missing)
	}
	if route.sameNode() {
		c.drop(m, reason("source and target node of migration %s are both %s", nameOf(m), route.source))
		return nil
	}
	return c.writeRoute(ctx, m, route, alwaysWrite)
}

// writeRoute sets the migration options on the VM's ports, skipping those for which the predicate
// "right" returns true.
func (c *Controller) writeRoute(ctx context.Context, m *kubevirtv1.VirtualMachineInstanceMigration, r route, right func(LogicalSwitchPort) bool) error {
	vm := vmOfMigration(m)
	total, written, err := c.updatePorts(ctx, vm, right, func(port string) error {
		return c.ovn.SetMigrateOptions(ctx, port, r.source, r.target)
	})
	switch {
	case err != nil:
		return err
	case total == 0:
		c.drop(m, noPorts(vm))
	default:
		c.log.Info("migration options are set", "key", nameOf(m), "source", r.source, "target", r.target, "ports", total, "written", written)
	}
	return nil
}

// finish pins the VM's ports to the node that the VM is on after the migration.
func (c *Controller) finish(ctx context.Context, m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) error {
	state := vmi.Status.MigrationState
	if !owns(m, state) {
		c.drop(m, reason("migration %s is %s, but %s", nameOf(m), m.Status.Phase, stateOfOther(m, vmi)))
		return nil
	}
	chassis, field := state.TargetNode, "targetNode"
	if m.Status.Phase == kubevirtv1.MigrationFailed {
		chassis, field = state.SourceNode, "sourceNode"
	}
	if chassis == "" {
		c.drop(m, reason("migration %s is %s, but status.migrationState.%s of VMI %s is empty", nameOf(m), m.Status.Phase, field, vmOfMigration(m)))
		return nil
	}
	vm := vmOfMigration(m)
	total, _, err := c.updatePorts(ctx, vm, alwaysWrite, func(port string) error {
		return c.ovn.ResetMigrateOptions(ctx, port, chassis)
	})
	switch {
	case err != nil:
		return err
	case total == 0:
		c.drop(m, noPorts(vm))
	default:
		c.log.Info("migration options are reset", "key", nameOf(m), "phase", m.Status.Phase, "chassis", chassis, "ports", total)
	}
	return nil
}

// retryOrDrop returns reason as an error if retry is true. Otherwise it logs reason and returns
// nil.
func (c *Controller) retryOrDrop(m *kubevirtv1.VirtualMachineInstanceMigration, retry bool, reason string) error {
	if retry {
		return errors.New(reason)
	}
	c.drop(m, reason)
	return nil
}

// drop logs why the handler returns early without an error.
func (c *Controller) drop(m *kubevirtv1.VirtualMachineInstanceMigration, reason string) {
	c.log.Info(reason, "key", nameOf(m), "vm", vmOfMigration(m), "phase", m.Status.Phase)
}

// gone reports whether err is a NotFound error.
func gone(err error) bool { return apierrors.IsNotFound(err) }
