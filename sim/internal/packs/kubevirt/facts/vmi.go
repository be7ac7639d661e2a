package facts

import (
	"slices"
	"time"

	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A VMI holds the VirtualMachineInstance fields that the fake components read.
type VMI struct {
	fakekit.Meta
	Phase    string // empty until KubeVirt first writes it
	NodeName string
	Owner    fakekit.Owner // the VM that owns this VMI
	// State is status.migrationState; nil if there is none.
	State *MigrationState
}

// A MigrationState is status.migrationState. It describes the current or most recent migration.
type MigrationState struct {
	UID                  string
	TargetNode           string
	SourcePod, TargetPod string
	TargetAddress        string
	Started, Ended       bool
	TargetReady          bool // targetNodeDomainReadyTimestamp is set
	Completed, Failed    bool
	AbortRequested       bool
}

// ReadVMI extracts a VMI from a revision.
func ReadVMI(r engine.Revision) *VMI {
	c := r.Content()
	return &VMI{
		Meta:     fakekit.MetaOf(r),
		Phase:    fakekit.String(c, "status", "phase"),
		NodeName: fakekit.String(c, "status", "nodeName"),
		Owner:    fakekit.OwnerOf(c),
		State:    readState(fakekit.Map(c, "status", "migrationState")),
	}
}

func readState(m map[string]any) *MigrationState {
	if m == nil {
		return nil
	}
	return &MigrationState{
		UID:            fakekit.String(m, "migrationUid"),
		TargetNode:     fakekit.String(m, "targetNode"),
		SourcePod:      fakekit.String(m, "sourcePod"),
		TargetPod:      fakekit.String(m, "targetPod"),
		TargetAddress:  fakekit.String(m, "targetNodeAddress"),
		Started:        fakekit.String(m, "startTimestamp") != "",
		Ended:          fakekit.String(m, "endTimestamp") != "",
		TargetReady:    fakekit.String(m, "targetNodeDomainReadyTimestamp") != "",
		Completed:      fakekit.Bool(m, "completed"),
		Failed:         fakekit.Bool(m, "failed"),
		AbortRequested: fakekit.Bool(m, "abortRequested"),
	}
}

// Final reports whether the VMI has succeeded or failed.
func (v *VMI) Final() bool { return Final(v.Phase) }

// Unprocessed reports whether the phase indicates that no pod has been created yet.
func (v *VMI) Unprocessed() bool { return v.Phase == "" || v.Phase == PhasePending }

// Migrating reports whether the running guest (libvirt domain) is being transferred to another
// node.
func (v *VMI) Migrating() bool { return v.State != nil && v.State.Started && !v.State.Ended }

// defaultGrace is the guest's shutdown grace period in seconds, if the VMI does not set one.
const defaultGrace = 30

// GracePeriod returns how many seconds the guest has to shut down.
func (v *VMI) GracePeriod() int64 {
	if grace, ok := fakekit.Int(v.Content(), "spec", "terminationGracePeriodSeconds"); ok {
		return grace
	}
	return defaultGrace
}

// Condition returns the VMI's condition of the given type, or nil.
func (v *VMI) Condition(kind string) map[string]any { return fakekit.Condition(v.Content(), kind) }

// Has reports whether the VMI has a condition of the given type and status.
func (v *VMI) Has(kind, status string) bool {
	return fakekit.String(v.Condition(kind), "status") == status
}

// CanMigrate reads the condition LiveMigratable. A real VMI that runs always has the condition, but a fixture may omit
// it. Such a VMI counts as able to migrate.
func (v *VMI) CanMigrate() bool {
	const condition = string(kubevirtv1.VirtualMachineInstanceIsMigratable)
	if v.Condition(condition) == nil {
		return v.Phase == PhaseRunning
	}
	return v.Has(condition, "True")
}

// EvictionStrategy returns the VMI's own strategy, or "" if it has the cluster's default.
func (v *VMI) EvictionStrategy() kubevirtv1.EvictionStrategy {
	return kubevirtv1.EvictionStrategy(fakekit.String(v.Content(), "spec", "evictionStrategy"))
}

// EvacuatedNode returns the node that an eviction has asked the VMI to leave, or "".
func (v *VMI) EvacuatedNode() string {
	return fakekit.String(v.Content(), "status", "evacuationNodeName")
}

// EnterPhase sets the phase of a VMI or migration and records the time of the transition.
func EnterPhase(content map[string]any, phase string, now time.Time) {
	if fakekit.String(content, "status", "phase") == phase {
		return
	}
	list, _ := fakekit.Field(content, "status", "phaseTransitionTimestamps").([]any)
	entered := map[string]any{"phase": phase, "phaseTransitionTimestamp": fakekit.Timestamp(now)}
	fakekit.Set(content, append(slices.Clone(list), entered), "status", "phaseTransitionTimestamps")
	fakekit.Set(content, phase, "status", "phase")
}

// StateOf returns the migration state if it belongs to the migration with the given UID, and nil
// otherwise.
func (v *VMI) StateOf(uid string) *MigrationState {
	if v.State == nil || v.State.UID != uid {
		return nil
	}
	return v.State
}

// A Migration holds the VirtualMachineInstanceMigration fields that the fake components read.
type Migration struct {
	fakekit.Meta
	Phase   string // empty until the migration is accepted
	VMIName string
}

// ReadMigration extracts a Migration from a revision.
func ReadMigration(r engine.Revision) *Migration {
	c := r.Content()
	return &Migration{
		Meta:    fakekit.MetaOf(r),
		Phase:   fakekit.String(c, "status", "phase"),
		VMIName: fakekit.String(c, "spec", "vmiName"),
	}
}

// Final reports whether the migration has succeeded or failed.
func (m *Migration) Final() bool { return Final(m.Phase) }

// TargetCreated reports whether the phase requires a target pod to exist, which is from Scheduling
// through Running.
func (m *Migration) TargetCreated() bool {
	switch m.Phase {
	case PhaseScheduling, PhaseScheduled, PhasePreparingTarget, PhaseTargetReady, PhaseRunning:
		return true
	}
	return false
}

// HandedOver reports whether the phase shows that virt-handler is working on the migration, which
// is from PreparingTarget through Running.
func (m *Migration) HandedOver() bool {
	return m.Phase == PhasePreparingTarget || m.Phase == PhaseTargetReady || m.Phase == PhaseRunning
}
