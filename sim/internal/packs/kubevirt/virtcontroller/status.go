package virtcontroller

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// conditionAbort is set on a migration that is deleted before it finishes.
const conditionAbort = "migrationAbortRequested"

// updateStatus derives the next phase from the objects read at the beginning of the reconcile. It
// checks for failure first (kubevirt.md#failed-migrations) and then for progress
// (kubevirt.md#migration-phases).
func (p *reconciliation) updateStatus() {
	if p.m.Final() {
		p.finalize()
		return
	}
	content := fakekit.Edit(p.m.Content())
	next := p.m.Phase
	aborted := p.m.Deleting && fakekit.Condition(content, conditionAbort) == nil
	switch {
	case p.failed():
		next = facts.PhaseFailed
	case aborted: // case 8 of kubevirt.md#failed-migrations: only the abort condition is set, and the phase stays
	case p.attachmentEnded(): // case 9
		next = facts.PhaseFailed
	default:
		next = p.progress()
	}
	changed := next != p.m.Phase
	if aborted {
		fakekit.SetCondition(content, p.Gate.Wall(), conditionAbort, "True", "", "")
		changed = true
	}
	if p.setSourcePod(content, next) {
		changed = true
	}
	if !changed {
		return
	}
	facts.EnterPhase(content, next, p.Gate.Wall())
	p.writes = append(p.writes, p.writeStatus(content))
}

// writeStatus writes a migration's status.
func (p *reconciliation) writeStatus(content map[string]any) fakekit.Write {
	return p.Update(p.m.Ref, content, fakekit.Status)
}

// setSourcePod records the source pod, if it is cached, in every write that leaves the migration in
// phase Pending. From then on status.migrationState is not nil, and it holds nothing else until the
// migration finishes (kubevirt.md#migration-state).
func (p *reconciliation) setSourcePod(content map[string]any, next string) bool {
	source := p.CurrentPod(p.vmi)
	if next != facts.PhasePending || source == nil {
		return false
	}
	if fakekit.String(content, "status", "migrationState", "sourcePod") == source.Ref.Name {
		return false
	}
	fakekit.Set(content, source.Ref.Name, "status", "migrationState", "sourcePod")
	return true
}

// failed reports whether the migration has failed. The case numbers refer to the list in
// kubevirt.md#failed-migrations.
func (p *reconciliation) failed() bool {
	s := p.vmi.State
	switch {
	case p.vmi.Final(): // case 2: the VMI has ended
		return true
	case p.m.Deleting && !p.isHandedOff(): // case 3: deleted before it was handed to virt-handler
		return true
	case p.target != nil && p.target.Final(): // case 4: the target pod has terminated
		return true
	case p.m.TargetCreated() && p.target == nil: // case 5: the cache has no target pod
		return true
	case p.m.HandedOver() && (s == nil || s.UID != p.m.UID): // case 6: the VMI's migrationState is missing or another migration's
		return true
	}
	own := p.vmi.StateOf(p.m.UID)
	return own != nil && own.Failed // case 7: the VMI's migrationState is marked as failed
}

// progress returns the next phase of a migration that has not failed
// (kubevirt.md#migration-phases).
func (p *reconciliation) progress() string {
	s := p.vmi.StateOf(p.m.UID)
	switch p.m.Phase {
	case "":
		if !p.canMigrate() {
			return facts.PhaseFailed
		}
		return facts.PhasePending
	case facts.PhasePending:
		return when(p.target != nil && p.targetHasVolumes(), facts.PhaseScheduling, p.m.Phase)
	case facts.PhaseScheduling:
		return when(p.target.Ready && p.targetHasVolumes(), facts.PhaseScheduled, p.m.Phase)
	case facts.PhaseScheduled:
		return when(s != nil && s.TargetNode != "", facts.PhasePreparingTarget, p.m.Phase)
	case facts.PhasePreparingTarget:
		return when(s.TargetAddress != "", facts.PhaseTargetReady, p.m.Phase)
	case facts.PhaseTargetReady:
		return when(s.Started, facts.PhaseRunning, p.m.Phase)
	case facts.PhaseRunning:
		p.markTargetReady(s)
		return when(s.Completed && !p.changesOutstanding(), facts.PhaseSucceeded, p.m.Phase)
	}
	return p.m.Phase
}

func when(condition bool, then, otherwise string) string {
	if condition {
		return then
	}
	return otherwise
}

// markTargetReady annotates the target pod once its domain is ready.
func (p *reconciliation) markTargetReady(s *facts.MigrationState) {
	if !s.TargetReady || p.target.Annotation(facts.AnnotationTargetReady) != "" {
		return
	}
	at := fakekit.String(p.vmi.Content(), "status", "migrationState", "targetNodeDomainReadyTimestamp")
	patch := map[string]any{"metadata": map[string]any{"annotations": map[string]any{facts.AnnotationTargetReady: at}}}
	p.do(p.PatchMerge(p.target.Ref, patch, ""))
}

// changesOutstanding reports whether the VMI still has a hotplug or another required migration
// outstanding. The migration does not succeed until those are done.
func (p *reconciliation) changesOutstanding() bool {
	for _, kind := range []string{"HotVCPUChange", "HotMemoryChange", "MigrationRequired"} {
		c := fakekit.Condition(p.vmi.Content(), kind)
		if c != nil && (kind == "HotVCPUChange" || fakekit.String(c, "status") == "True") {
			return true
		}
	}
	return false
}
