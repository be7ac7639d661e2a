package machine

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// dependencyRetry is the requeue delay for a VM that cannot be synchronized yet.
const dependencyRetry = time.Minute

// syncKVVM creates the VM's KVVM, and updates it when that is safe.
type syncKVVM struct {
	client  client.Client
	variant Variant
	log     logr.Logger
}

// syncState holds what one call of the syncKVVM handler has read.
type syncState struct {
	*state
	class        *v1alpha2.VirtualMachineClass
	kvvm         *kubevirtv1.VirtualMachine
	kvvmi        *kubevirtv1.VirtualMachineInstance
	pod          *corev1.Pod
	changes      changes
	requeueAfter time.Duration // requeue delay; 0 means wait for the next event
}

func (h *syncKVVM) handle(ctx context.Context, s *state) (reconcile.Result, error) {
	if s.deleting() {
		return reconcile.Result{}, nil
	}
	p := syncState{state: s}
	var err error
	if p.kvvm, err = s.kvvm(ctx); err != nil {
		return reconcile.Result{}, err
	}
	if p.class, err = s.class(ctx); err != nil {
		return reconcile.Result{}, err
	}
	if p.kvvm != nil {
		p.changes = changesOf(s.current, p.class, p.kvvm, h.variant.gate())
	}
	s.changed.Status.RestartAwaitingChanges = awaitingRestart(p.changes.vm)
	if !s.dependenciesReady() || p.class == nil {
		h.log.Info("not synchronized: the class is not ready", "key", s.key().String(), "class", s.current.Spec.VirtualMachineClassName)
		s.configured(notApplied, "Waiting for the VirtualMachineClass.")
		return reconcile.Result{RequeueAfter: dependencyRetry}, nil
	}
	synced, err := h.sync(ctx, &p)
	switch {
	case err != nil:
		s.configured(notApplied, err.Error())
	case synced:
		s.changed.Status.RestartAwaitingChanges = nil
		s.configured(applied, "")
	default:
		s.configured(awaitsRestart, "Waiting for a restart to apply the changes.")
	}
	return reconcile.Result{RequeueAfter: p.requeueAfter}, err
}

// sync acts on the first matching case in deckhouse.md#how-changes-are-detected. It returns true if
// no change is left waiting for a restart.
func (h *syncKVVM) sync(ctx context.Context, p *syncState) (synced bool, err error) {
	if p.kvvm == nil {
		return true, h.create(ctx, p)
	}
	if p.kvvmi, err = p.state.kvvmi(ctx); err != nil {
		return false, err
	}
	if p.pod, err = p.state.pod(ctx); err != nil {
		return false, err
	}
	if h.variant.level() {
		if found, err := h.replaceStalePods(ctx, p); found {
			return err == nil, err
		}
		if p.starting() {
			h.logDecision(p, "changes wait until the instance is there")
			p.requeueAfter = dependencyRetry
			return false, nil
		}
	}
	unschedulable := p.current.Status.Phase == v1alpha2.MachinePending && p.kvvm.Status.PrintableStatus == kubevirtv1.VirtualMachineStatusUnschedulable
	switch {
	case unschedulable && h.placementChanged(p):
		h.logDecision(p, "unschedulable and its placement changed: the KVVM is updated and recreated")
		return h.recreate(ctx, p)
	case stopped(p.kvvm, p.pod):
		return true, h.update(ctx, p)
	case p.changes.empty():
		return true, nil
	case p.changes.action() < applyByRestart || p.kvvmi == nil || phaseOf(nil, p.kvvm, true) == v1alpha2.MachinePending:
		h.logDecision(p, fmt.Sprintf("changes are applied to the KVVM, which is %s: %s", p.kvvm.Status.PrintableStatus, p.whyApplied()))
		return true, h.apply(ctx, p)
	default:
		h.logDecision(p, "changes wait for a restart")
		return false, nil
	}
}

// whyApplied returns the first reason why the changes can be applied immediately.
func (p *syncState) whyApplied() string {
	switch {
	case p.changes.action() < applyByRestart:
		return "none of them takes a restart"
	case p.kvvmi == nil:
		return "there is no instance"
	}
	return "no instance of it runs yet"
}

// placementChanged reports whether a placement field that the variant checks has changed. This is
// where the variants differ (deckhouse.md#variants).
func (h *syncKVVM) placementChanged(p *syncState) bool {
	switch h.variant.base() {
	case NodeSelector:
		var current map[string]string
		if t := p.kvvm.Spec.Template; t != nil {
			current = t.Spec.NodeSelector
		}
		wanted := wantedPlacement(&p.current.Spec, &p.class.Spec).nodeSelector
		return !equality.Semantic.DeepEqual(current, wanted)
	case VMPlacement:
		return p.changes.includes(pathAffinity, pathNodeSelector, pathTolerations)
	case Placement, DeleteKVVMI:
		return p.changes.includes(pathAffinity, pathNodeSelector, pathTolerations, pathClassName, pathClassNodeSelector, pathClassTolerations)
	}
	return false
}

// recreate updates the KVVM and then deletes the pod or KVVMI that was created from its old spec.
// It deletes nothing if that object is not in the caches.
func (h *syncKVVM) recreate(ctx context.Context, p *syncState) (bool, error) {
	if err := h.update(ctx, p); err != nil {
		return false, err
	}
	var err error
	switch {
	case h.variant.base() == DeleteKVVMI && p.kvvmi != nil:
		err = deleteObject(ctx, h.client, p.kvvmi)
	case h.variant.base() != DeleteKVVMI && p.pod != nil:
		err = deleteObject(ctx, h.client, p.pod)
	default:
		h.logDecision(p, "nothing to delete: the caches do not agree on a pod")
	}
	return err == nil, err
}

// stopped reports whether the KVVM is stopped and has no running pod.
func stopped(kvvm *kubevirtv1.VirtualMachine, pod *corev1.Pod) bool {
	return phaseOf(nil, kvvm, true) == v1alpha2.MachineStopped && (!kvvm.Status.Created || pod == nil || podIsFinal(pod))
}

// apply writes the changes to the KVVM, or only updates its annotations if no change affects its
// spec.
func (h *syncKVVM) apply(ctx context.Context, p *syncState) error {
	if p.changes.action() != applyNone {
		return h.update(ctx, p)
	}
	kvvm := p.kvvm.DeepCopy()
	if err := annotateJSON(kvvm, AnnLastAppliedSpec, p.current.Spec); err != nil {
		return err
	}
	if err := annotateJSON(kvvm, AnnLastAppliedClassSpec, p.class.Spec); err != nil {
		return err
	}
	return h.client.Update(ctx, kvvm)
}

func (h *syncKVVM) create(ctx context.Context, p *syncState) error {
	kvvm, err := buildKVVM(p.current, p.class, nil)
	if err != nil {
		return err
	}
	if err := h.client.Create(ctx, kvvm); err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("create the KVVM: %w", err)
	}
	return nil
}

// update brings the KVVM and its annotations up to date.
func (h *syncKVVM) update(ctx context.Context, p *syncState) error {
	kvvm, err := buildKVVM(p.current, p.class, p.kvvm)
	if err != nil {
		return err
	}
	return h.write(ctx, p.kvvm, kvvm)
}

func (h *syncKVVM) write(ctx context.Context, old, kvvm *kubevirtv1.VirtualMachine) error {
	same := equality.Semantic.DeepEqual(old.Annotations, kvvm.Annotations) && equality.Semantic.DeepEqual(old.Spec, kvvm.Spec)
	if same && !h.variant.alwaysWrites() {
		return nil
	}
	if err := h.client.Update(ctx, kvvm); err != nil {
		return fmt.Errorf("update the KVVM: %w", err)
	}
	return nil
}

func (h *syncKVVM) logDecision(p *syncState, what string) {
	h.log.Info(what, "key", p.key().String(), "phase", p.current.Status.Phase, "kvvm", p.kvvm.Status.PrintableStatus, "changes", p.changes.String())
}

// A configuration is the state of a VM's spec: applied, not applied or waiting for a restart.
type configuration int

const (
	applied configuration = iota
	notApplied
	awaitsRestart
)

// configured records c in the VM's conditions. Only VMs that are running or stopping report
// unapplied changes; other VMs get all changes when they start.
func (s *state) configured(c configuration, message string) {
	switch s.changed.Status.Phase {
	case "", v1alpha2.MachinePending, v1alpha2.MachineStarting, v1alpha2.MachineStopped:
		c = applied
	}
	s.removeCondition(conditionAwaitsRestart)
	if c == applied {
		s.removeCondition(conditionApplied)
		return
	}
	s.setCondition(conditionApplied, metav1.ConditionFalse, "ConfigurationNotApplied", message)
	if c == awaitsRestart {
		s.setCondition(conditionAwaitsRestart, metav1.ConditionTrue, "ChangesPendingRestart", message)
	}
}
