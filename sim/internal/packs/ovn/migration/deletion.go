package migration

import (
	"context"

	"k8s.io/client-go/tools/cache"
)

// cleanPorts handles the pod queue in every variant except Wake. When any launcher pod of a VM is
// deleted, it removes the migration options from all of the VM's ports, even if another pod of the
// VM is migrating (kube-ovn.md#known-races). If it considers the VM gone, it also deletes the
// ports.
func (c *Controller) cleanPorts(ctx context.Context, vm string) error {
	total, _, err := c.updatePorts(ctx, vm, alwaysWrite, func(port string) error {
		return c.ovn.CleanMigrateOptions(ctx, port)
	})
	if err != nil {
		return err
	}
	c.log.Info("a launcher pod was deleted, migration options are removed", "key", vm, "ports", total)
	stays, err := c.keepsPorts(ctx, vm)
	if err != nil || stays {
		return err
	}
	_, _, err = c.updatePorts(ctx, vm, alwaysWrite, func(port string) error {
		return c.ovn.DeleteLogicalSwitchPort(ctx, port)
	})
	if err == nil {
		c.vanished.Delete(vm)
		c.log.Info("the VM is taken for gone, its ports are deleted", "key", vm, "ports", total)
	}
	return err
}

// keepsPorts reports whether a VM keeps its ports after one of its pods was deleted. Like upstream,
// it wrongly returns false for a VMI without a VirtualMachine, and for a VM whose pod was deleted
// while the watch was down (kube-ovn.md#bugs-in-the-newest-version).
func (c *Controller) keepsPorts(ctx context.Context, vm string) (bool, error) {
	if _, vanished := c.vanished.Load(vm); vanished {
		return false, nil
	}
	namespace, name, err := cache.SplitMetaNamespaceKey(vm)
	if err != nil {
		return false, err
	}
	machine, err := c.live.machine(ctx, namespace, name)
	if gone(err) {
		return false, nil
	}
	if err != nil || machine.DeletionTimestamp == nil {
		return true, err
	}
	vmi, err := c.vmiOrNil(ctx, namespace, name)
	return vmi != nil && vmi.DeletionTimestamp == nil, err
}
