package machine

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// classRetry is the requeue delay for a VM whose class is not ready. A change of the class's phase
// enqueues no VM (deckhouse.md#what-triggers-the-controller).
const classRetry = 2 * time.Second

// handleClass sets the condition that reports whether the VM's class is ready. The VM is not
// synchronized until it is.
func handleClass(ctx context.Context, s *state) (reconcile.Result, error) {
	if s.deleting() {
		return reconcile.Result{}, nil
	}
	class, err := s.class(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	if class != nil && class.Status.Phase == v1alpha2.ClassReady {
		s.setCondition(conditionClassReady, metav1.ConditionTrue, "ClassReady", "")
		return reconcile.Result{}, nil
	}
	fault := "does not exist"
	if class != nil {
		fault = "is not ready"
	}
	s.setCondition(conditionClassReady, metav1.ConditionFalse, "VirtualMachineClassNotReady",
		fmt.Sprintf("VirtualMachineClass %q %s.", s.current.Spec.VirtualMachineClassName, fault))
	return reconcile.Result{RequeueAfter: classRetry}, nil
}

// dependenciesReady reports whether everything that the VM depends on is ready.
func (s *state) dependenciesReady() bool {
	return meta.IsStatusConditionTrue(s.changed.Status.Conditions, conditionClassReady)
}

func (s *state) setCondition(name string, status metav1.ConditionStatus, reason, message string) {
	meta.SetStatusCondition(&s.changed.Status.Conditions, metav1.Condition{
		Type: name, Status: status, Reason: reason, Message: message, ObservedGeneration: s.current.Generation,
	})
}

func (s *state) removeCondition(name string) {
	meta.RemoveStatusCondition(&s.changed.Status.Conditions, name)
}
