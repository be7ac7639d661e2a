package virtcontroller

import (
	"errors"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

var errOtherMigration = errors.New("the instance is not eligible: another migration of it is under way")

// sync performs the actions for the current phase. An error requeues the key with back-off, but the
// status is still updated.
func (p *reconciliation) sync() error {
	s := p.vmi.StateOf(p.m.UID)
	if p.vmi.Deleting || s != nil && s.Ended {
		return nil
	}
	if !p.canMigrate() {
		return errOtherMigration
	}
	cancelled := p.m.Deleting && !p.isHandedOff()
	switch p.m.Phase {
	case facts.PhasePending:
		p.syncPending(cancelled)
	case facts.PhaseScheduling:
		p.syncScheduling(cancelled)
	case facts.PhaseScheduled:
		return p.syncScheduled(cancelled)
	case facts.PhasePreparingTarget, facts.PhaseTargetReady, facts.PhaseFailed:
		p.failLostTarget(s)
	case facts.PhaseRunning:
		p.signalAbort(s)
	}
	return nil
}

// do adds a write. If the write fails, the status is still updated from the objects read at the
// beginning of the reconcile.
func (p *reconciliation) do(w fakekit.Write) {
	w.Continue = true
	p.writes = append(p.writes, w)
}

func (p *reconciliation) syncPending(cancelled bool) {
	switch {
	case cancelled:
		p.cancelTarget()
	case p.target == nil:
		p.syncTargetPod()
	case !p.target.Ready:
		p.checkPendingPod()
	case p.lacksAttachment():
		p.createAttachment()
	}
}

func (p *reconciliation) syncScheduling(cancelled bool) {
	switch {
	case cancelled:
		p.cancelTarget()
	case p.target != nil:
		p.checkPendingPod()
	}
}

func (p *reconciliation) syncScheduled(cancelled bool) error {
	switch {
	case cancelled:
		p.cancelTarget()
	case p.target == nil:
	case p.target.Ready:
		return p.handOff()
	default:
		p.checkPendingPod()
	}
	return nil
}

// cancelTarget deletes the target pod of a migration that was deleted before it was handed to
// virt-handler. A pod that is not in the cache yet is orphaned.
func (p *reconciliation) cancelTarget() {
	if p.target != nil && !p.target.Deleting {
		p.do(p.Delete(p.target.Ref, "", nil))
	}
}

// failLostTarget marks the VMI's migration state as failed if the target pod is gone before the
// transfer starts. The real v1.6.2 does so only until the target has opened its ports. Newer
// versions also do so for every failed migration.
func (p *reconciliation) failLostTarget(s *facts.MigrationState) {
	anyTime := p.Head && p.m.Phase == facts.PhaseFailed
	if s == nil || s.Failed || (s.Started || s.Completed) && !anyTime {
		return
	}
	if p.target != nil && !p.target.Down() && p.m.Phase != facts.PhaseFailed {
		return
	}
	p.patchState(func(state map[string]any) {
		state["failed"], state["completed"] = true, true
		for _, at := range []string{"startTimestamp", "endTimestamp"} {
			if _, known := state[at]; !known {
				state[at] = fakekit.Timestamp(p.Gate.Wall())
			}
		}
		state["failureReason"] = "the target pod is gone before the migration started"
	}, nil)
}

// signalAbort asks the source to cancel a migration that was deleted while running.
func (p *reconciliation) signalAbort(s *facts.MigrationState) {
	if p.m.Deleting && s != nil && !s.AbortRequested {
		p.patchState(func(state map[string]any) { state["abortRequested"] = true }, nil)
	}
}

// Timeouts for a target pod, both measured from its creation (kubevirt.md#migration-timeouts).
// Annotations on the migration override them.
const (
	unschedulableTimeout = 300 * time.Second
	pendingTimeout       = 900 * time.Second
)

// checkPendingPod deletes a target pod that has been pending for too long, or requeues the
// migration for when the timeout expires. The deletion itself does not end the migration; the next
// reconcile finds no pod and fails it.
func (p *reconciliation) checkPendingPod() {
	if p.target.Phase != facts.PhasePending || p.target.Deleting {
		return
	}
	// creationTimestamp is truncated to seconds, so the age can be up to one second too high, as in
	// KubeVirt.
	age := p.Gate.Wall().Sub(p.target.Created)
	if p.target.Unschedulable && p.timedOut(age, "unschedulable", facts.AnnotationUnschedulableTimeout, unschedulableTimeout) {
		return
	}
	p.timedOut(age, "pending", facts.AnnotationPendingTimeout, pendingTimeout)
}

func (p *reconciliation) timedOut(age time.Duration, what, annotation string, timeout time.Duration) bool {
	if seconds, err := strconv.Atoi(p.m.Annotation(annotation)); err == nil {
		timeout = time.Duration(seconds) * time.Second
	}
	if age >= timeout {
		p.do(p.Delete(p.target.Ref, "", nil))
		return true
	}
	p.queue.AddAfter(p.key, timeout-age, what+" target pod timeout "+timeout.String())
	return false
}
