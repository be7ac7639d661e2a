package machine

import (
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A liveUpdate applies one part of the VM's template to the VMI. If it fails, the later ones are
// skipped.
type liveUpdate struct {
	reason string // reason for the Failure condition
	what   string
	// plan returns the patches for the VMI's spec, or an error if the update is not possible yet.
	plan func(*reconciliation) ([]fakekit.Write, error)
}

// liveUpdates are tried in this order, in every phase of the VMI (kubevirt.md#live-updates).
var liveUpdates = []liveUpdate{
	{cpuHotplugError, "CPU", (*reconciliation).updateCPU},
	{affinityError, "node affinity", (*reconciliation).updateAffinity},
	{tolerationsError, "tolerations", (*reconciliation).updateTolerations},
	{memoryHotplugFail, "memory", (*reconciliation).updateMemory},
}

func (p *reconciliation) liveUpdate(rest []liveUpdate) fakekit.Plan {
	if len(rest) == 0 || p.vmi == nil || p.vmi.Deleting {
		return p.restartUnscheduled()
	}
	u := rest[0]
	failed := func(err error) fakekit.Plan {
		return p.updateStatus(&syncError{u.reason, fmt.Errorf("handling %s change request: %w", u.what, err)})
	}
	writes, err := u.plan(p)
	if err != nil {
		return failed(err)
	}
	if len(writes) == 0 {
		return p.liveUpdate(rest[1:])
	}
	return fakekit.Plan{Writes: writes, Next: func(_ *apiserver.Object, err error) fakekit.Plan {
		if err != nil {
			return failed(err)
		}
		return p.liveUpdate(rest[1:])
	}}
}

var (
	errAffinityMigrating    = errors.New("node affinity should not be changed during VMI migration")
	errTolerationsMigrating = errors.New("tolerations should not be changed during VMI migration")
)

// updateAffinity patches affinity and nodeSelector separately, so the VMI briefly has a new value
// for one and the old value for the other.
func (p *reconciliation) updateAffinity() ([]fakekit.Write, error) {
	writes := append(p.copyField("affinity", false), p.copyField("nodeSelector", true)...)
	if len(writes) > 0 && p.vmi.Migrating() {
		return nil, errAffinityMigrating
	}
	return writes, nil
}

func (p *reconciliation) updateTolerations() ([]fakekit.Write, error) {
	writes := p.copyField("tolerations", true)
	if len(writes) > 0 && p.vmi.Migrating() {
		return nil, errTolerationsMigrating
	}
	return writes, nil
}

// copyField returns the patch that copies a field from the template to the VMI's spec, if the two
// differ. If emptyIsNone is true, an empty value equals an absent one. A patch that removes the
// field has no test operation.
func (p *reconciliation) copyField(field string, emptyIsNone bool) []fakekit.Write {
	want, have := fakekit.Field(p.content, "spec", "template", "spec", field), fakekit.Field(p.vmi.Content(), "spec", field)
	if fakekit.Equal(want, have) || emptyIsNone && empty(want) && empty(have) {
		return nil
	}
	ops := []fakekit.Op{{Op: "remove", Path: "/spec/" + field}}
	if want != nil {
		ops = fakekit.Replace("/spec/"+field, have, want)
	}
	return []fakekit.Write{p.PatchJSON(p.vmi.Ref, ops, "")}
}
