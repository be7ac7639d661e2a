package virtcontroller

import (
	"errors"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/facts"
)

var errOtherMigration = errors.New("the instance is not eligible: another migration of it is under way")

// sync does what the present phase asks for. An error brings the key back with
// back-off; the status is updated all the same.
func (p *pass) sync() error {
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
		p.syncScheduled(cancelled)
	case facts.PhasePreparingTarget, facts.PhaseTargetReady, facts.PhaseFailed:
		p.failLostTarget(s)
	case facts.PhaseRunning:
		p.signalAbort(s)
	}
	return nil
}

// do adds a side effect. If it fails, the status is updated all the same, from
// what was read at the start.
func (p *pass) do(w standin.Write) {
	w.Continue = true
	p.writes = append(p.writes, w)
}

func (p *pass) syncPending(cancelled bool) {
	switch {
	case cancelled:
		p.cancelTarget()
	case p.target == nil:
		p.syncTargetPod()
	case !p.target.Ready:
		p.checkPendingPod()
	}
}

func (p *pass) syncScheduling(cancelled bool) {
	switch {
	case cancelled:
		p.cancelTarget()
	case p.target != nil:
		p.checkPendingPod()
	}
}

func (p *pass) syncScheduled(cancelled bool) {
	switch {
	case cancelled:
		p.cancelTarget()
	case p.target == nil:
	case p.target.Ready:
		p.handOff()
	default:
		p.checkPendingPod()
	}
}

// cancelTarget deletes the target pod of a migration that is deleted before its
// hand-off. A pod that is not in the cache yet stays behind.
func (p *pass) cancelTarget() {
	if p.target != nil && !p.target.Deleting {
		p.do(p.Delete(p.target.Ref, "", nil))
	}
}

// failLostTarget fails a migration on the instance whose target pod is gone before
// the domain started to move; v1.6.2 does so only until the target has opened its
// ports. Newer versions also do it for whatever migration has failed.
func (p *pass) failLostTarget(s *facts.MigrationState) {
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
				state[at] = standin.Timestamp(p.Gate.Wall())
			}
		}
		state["failureReason"] = "the target pod is gone before the migration started"
	}, nil)
}

// signalAbort asks the source to cancel a migration that is deleted while it
// runs.
func (p *pass) signalAbort(s *facts.MigrationState) {
	if p.m.Deleting && s != nil && !s.AbortRequested {
		p.patchState(func(state map[string]any) { state["abortRequested"] = true }, nil)
	}
}

// Time-outs of a target pod, both from its creation
// (kubevirt.md#migration-timeouts); annotations of the migration override them.
const (
	unschedulableTimeout = 300 * time.Second
	pendingTimeout       = 900 * time.Second
)

// checkPendingPod deletes a target pod that is pending for too long, or comes back
// when it would be. The deletion alone ends nothing: the next pass finds no pod
// and fails the migration.
func (p *pass) checkPendingPod() {
	if p.target.Phase != facts.PhasePending || p.target.Deleting {
		return
	}
	// creationTimestamp has whole seconds, so the age is up to one second more
	// than real, as in the original.
	age := p.Gate.Wall().Sub(p.target.Created)
	if p.target.Unschedulable && p.timedOut(age, "unschedulable", facts.AnnotationUnschedulableTimeout, unschedulableTimeout) {
		return
	}
	p.timedOut(age, "pending", facts.AnnotationPendingTimeout, pendingTimeout)
}

func (p *pass) timedOut(age time.Duration, what, annotation string, timeout time.Duration) bool {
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
