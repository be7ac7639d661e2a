package migration

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// The logical switch port options that affect migrations, and the external ID that identifies a
// port's VM.
const (
	// RequestedChassis is the chassis that may claim the port; during a migration
	// there are two, "source,target".
	RequestedChassis = "requested-chassis"
	// ActivationStrategy selects what makes OVN switch from the first chassis to the second.
	ActivationStrategy = "activation-strategy"
	// RARP is the activation strategy used: the target sends a reverse ARP once the VM runs there.
	RARP = "rarp"
	// PodID is the key of the external ID that holds "namespace/VM" on a VM's ports.
	PodID = "pod"
)

// OVN is the subset of the OVN northbound database client that the controller needs.
type OVN interface {
	// ListLogicalSwitchPorts returns the ports in the client's local cache that have all of the
	// given external IDs.
	ListLogicalSwitchPorts(ctx context.Context, externalIDs map[string]string) ([]LogicalSwitchPort, error)
	// SetMigrateOptions sets requested-chassis to "source,target" and
	// activation-strategy to rarp.
	SetMigrateOptions(ctx context.Context, port, source, target string) error
	// ResetMigrateOptions sets requested-chassis to the one chassis and removes
	// activation-strategy; it does nothing to a port without requested-chassis.
	ResetMigrateOptions(ctx context.Context, port, chassis string) error
	// CleanMigrateOptions removes both options.
	CleanMigrateOptions(ctx context.Context, port string) error
	// DeleteLogicalSwitchPort deletes the port if it exists.
	DeleteLogicalSwitchPort(ctx context.Context, port string) error
}

// A LogicalSwitchPort is a row of OVN's logical switch port table.
type LogicalSwitchPort struct {
	Name                 string
	ExternalIDs, Options map[string]string
}

// migrating reports whether the port is set up for a migration from source to target.
func (p LogicalSwitchPort) migrating(source, target string) bool {
	return p.Options[RequestedChassis] == source+","+target && p.Options[ActivationStrategy] == RARP
}

// pinned reports whether the port will end up on chassis alone without further changes. That
// includes a port without requested-chassis, which follows the VM.
func (p LogicalSwitchPort) pinned(chassis string) bool {
	requested, set := p.Options[RequestedChassis]
	_, strategy := p.Options[ActivationStrategy]
	return !set || requested == chassis && !strategy
}

// clean reports whether the port has neither migration option.
func (p LogicalSwitchPort) clean() bool {
	_, requested := p.Options[RequestedChassis]
	_, strategy := p.Options[ActivationStrategy]
	return !requested && !strategy
}

// ports returns the ports of a VM, sorted by name. vm is "namespace/VM".
func (c *Controller) ports(ctx context.Context, vm string) ([]LogicalSwitchPort, error) {
	ports, err := c.ovn.ListLogicalSwitchPorts(ctx, map[string]string{PodID: vm})
	if err != nil {
		return nil, fmt.Errorf("list the logical switch ports of VM %s: %w", vm, err)
	}
	slices.SortFunc(ports, func(a, b LogicalSwitchPort) int { return cmp.Compare(a.Name, b.Name) })
	return ports, nil
}

// updatePorts calls write for each of the VM's ports for which the predicate "right" returns false,
// and stops at the first error. It returns the number of ports and the number written.
func (c *Controller) updatePorts(ctx context.Context, vm string, right func(LogicalSwitchPort) bool, write func(port string) error) (total, written int, err error) {
	ports, err := c.ports(ctx, vm)
	if err != nil {
		return 0, 0, err
	}
	for _, port := range ports {
		if right(port) {
			continue
		}
		if err := write(port.Name); err != nil {
			return len(ports), written, fmt.Errorf("change the migration options of port %s of VM %s: %w", port.Name, vm, err)
		}
		written++
	}
	return len(ports), written, nil
}

// alwaysWrite makes updatePorts write every port, whatever its current options.
func alwaysWrite(LogicalSwitchPort) bool { return false }
