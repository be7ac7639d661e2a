package machine

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// handleLifeCycle sets the phase, the node and the Running condition. It runs after all handlers
// that read the phase, so they see the phase from an earlier reconcile.
func handleLifeCycle(ctx context.Context, s *state) (reconcile.Result, error) {
	status := &s.changed.Status
	status.ObservedGeneration = s.current.Generation
	if s.deleting() {
		status.Phase = v1alpha2.MachineTerminating
		return reconcile.Result{}, nil
	}
	if status.Phase == "" {
		// Writing this phase enqueues the VM again.
		status.Phase = v1alpha2.MachinePending
		s.setCondition(conditionRunning, metav1.ConditionUnknown, "Unknown", "")
		return reconcile.Result{}, nil
	}
	kvvm, err := s.kvvm(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	kvvmi, err := s.kvvmi(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	status.Phase = phaseOf(s.changed, kvvm, s.dependenciesReady())
	if kvvm != nil {
		if c := kvvmCondition(kvvm, conditionPodIsScheduled); c.Status == corev1.ConditionFalse {
			// KubeVirt does not clear this condition when the KVVMI is deleted, so a stopped VM can
			// appear Pending (kubevirt.md#conditions).
			status.Phase = v1alpha2.MachinePending
			s.setCondition(conditionRunning, metav1.ConditionFalse, "PodNotStarted", fmt.Sprintf("%s: %s", c.Reason, c.Message))
			return reconcile.Result{}, nil
		}
	}
	status.Node = ""
	if kvvmi != nil && status.Phase != v1alpha2.MachineStopped {
		status.Node = kvvmi.Status.NodeName
	}
	s.setRunningCondition(kvvmi)
	return reconcile.Result{}, nil
}

// setRunningCondition sets the Running condition. If the VM is not running, the message gives the
// KVVMI's phase.
func (s *state) setRunningCondition(kvvmi *kubevirtv1.VirtualMachineInstance) {
	switch {
	case s.changed.Status.Phase == v1alpha2.MachineRunning:
		s.setCondition(conditionRunning, metav1.ConditionTrue, "VirtualMachineRunning", "")
	case kvvmi != nil:
		s.setCondition(conditionRunning, metav1.ConditionFalse, "VirtualMachineNotRunning", fmt.Sprintf("The instance is in phase %q.", kvvmi.Status.Phase))
	default:
		s.setCondition(conditionRunning, metav1.ConditionFalse, "VirtualMachineNotRunning", "")
	}
}

// phases maps KubeVirt's printable status to the VM's phase. Any other status means Pending
// (deckhouse.md#phases).
var phases = map[kubevirtv1.VirtualMachinePrintableStatus]v1alpha2.MachinePhase{
	kubevirtv1.VirtualMachineStatusStarting:    v1alpha2.MachineStarting,
	kubevirtv1.VirtualMachineStatusRunning:     v1alpha2.MachineRunning,
	kubevirtv1.VirtualMachineStatusPaused:      v1alpha2.MachinePause,
	kubevirtv1.VirtualMachineStatusStopping:    v1alpha2.MachineStopping,
	kubevirtv1.VirtualMachineStatusStopped:     v1alpha2.MachineStopped,
	kubevirtv1.VirtualMachineStatusTerminating: v1alpha2.MachineTerminating,
	kubevirtv1.VirtualMachineStatusMigrating:   v1alpha2.MachineMigrating,
}

// createFailures are the reasons of the Synchronized condition that make a starting VM count as
// Pending.
var createFailures = []string{"FailedCreate", "FailedBackendStorageCreate"}

// phaseOf returns the phase of a VM, or the phase implied by the KVVM alone if vm is nil. ready is
// whether all of the VM's dependencies are ready.
func phaseOf(vm *v1alpha2.VirtualMachine, kvvm *kubevirtv1.VirtualMachine, ready bool) v1alpha2.MachinePhase {
	if kvvm == nil {
		return v1alpha2.MachinePending
	}
	phase, known := phases[kvvm.Status.PrintableStatus]
	switch {
	case !known:
		return v1alpha2.MachinePending
	case phase == v1alpha2.MachineStarting && slices.Contains(createFailures, kvvmCondition(kvvm, conditionSynchronized).Reason):
		return v1alpha2.MachinePending
	case phase == v1alpha2.MachineStopped && vm != nil && waitsToStart(vm, kvvm, ready):
		return v1alpha2.MachinePending
	}
	return phase
}

// waitsToStart distinguishes a VM that has not started yet from one that was stopped.
func waitsToStart(vm *v1alpha2.VirtualMachine, kvvm *kubevirtv1.VirtualMachine, ready bool) bool {
	start, restart := kvvm.Annotations[AnnStartRequested] == requested, kvvm.Annotations[AnnRestartRequested] == requested
	if !ready && start {
		return true
	}
	if vm.Status.Phase != v1alpha2.MachinePending {
		return false
	}
	switch vm.Spec.RunPolicy {
	case v1alpha2.AlwaysOnPolicy:
		return true
	case v1alpha2.AlwaysOnUnlessStoppedManually:
		return runStrategy(kvvm) != kubevirtv1.RunStrategyManual || start || restart
	}
	return false
}

func runStrategy(kvvm *kubevirtv1.VirtualMachine) kubevirtv1.VirtualMachineRunStrategy {
	if s := kvvm.Spec.RunStrategy; s != nil {
		return *s
	}
	return ""
}

func kvvmCondition(kvvm *kubevirtv1.VirtualMachine, name string) kubevirtv1.VirtualMachineCondition {
	for _, c := range kvvm.Status.Conditions {
		if string(c.Type) == name {
			return c
		}
	}
	return kubevirtv1.VirtualMachineCondition{Status: corev1.ConditionUnknown}
}
