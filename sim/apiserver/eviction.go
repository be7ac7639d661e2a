package apiserver

import (
	"maps"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Evict deletes a pod as pods/eviction does. It returns a 429 if a PodDisruptionBudget that selects
// the pod allows no more disruptions; otherwise it subtracts one from the budget's status. Pods
// that are not running need no budget.
func (s *Server) Evict(ref engine.Ref, opts metav1.DeleteOptions) error {
	o, err := s.Get(ref)
	if err != nil {
		return err
	}
	dryRun := len(opts.DryRun) > 0
	if err := s.spendBudget(o, dryRun); err != nil {
		return err
	}
	if err := checkDeletePreconditions(o, opts.Preconditions); err != nil {
		return err
	}
	if !dryRun {
		o = s.markDisrupted(o)
	}
	_, _, err = s.executeDeletion(o, opts)
	return err
}

// markDisrupted sets the DisruptionTarget condition, which shows watchers why the pod is deleted.
func (s *Server) markDisrupted(o *Object) *Object {
	next := with(o.content, "status", s.withCondition(child(o.content, "status"), map[string]any{"type": string(corev1.DisruptionTarget),
		"status": "True", "reason": "EvictionByEvictionAPI", "message": "Eviction API: evicting"}))
	next["metadata"] = maps.Clone(o.meta())
	if equal(next, o.content) {
		return o
	}
	return s.write(o.res, o, next)
}

// spendBudget takes one disruption from the budget that selects a pod.
func (s *Server) spendBudget(o *Object, dryRun bool) error {
	var budgets []policyv1.PodDisruptionBudget
	for _, budget := range s.List("PodDisruptionBudget", o.ref.Namespace) {
		budgets = append(budgets, *As[policyv1.PodDisruptionBudget](budget).DeepCopy())
	}
	if budgets == nil {
		return nil
	}
	pod, err := o.res.Rules.Code().Codec.Decode(o.content)
	if err != nil {
		return err
	}
	spent, err := builtin.MayEvict(pod, budgets)
	if spent == nil || dryRun {
		return err
	}
	// Kubernetes' code wrote wall-clock times; replace them with the run's time.
	old, now := s.lookUp("PodDisruptionBudget", spent.Namespace+"/"+spent.Name), metav1.NewTime(s.clock.Wall())
	spent.Status.DisruptedPods[o.ref.Name] = now
	for i, c := range spent.Status.Conditions {
		if !meta.IsStatusConditionPresentAndEqual(As[policyv1.PodDisruptionBudget](old).Status.Conditions, c.Type, c.Status) {
			spent.Status.Conditions[i].LastTransitionTime = now
		}
	}
	_, err = s.update(old, ToContent(spent), write{subresource: "status", put: true, manager: serverManager})
	return err
}

// serveEviction serves POST pods/x/eviction.
func (s *Server) serveEviction(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	content, err := s.admittedBody(evictionKind, to, q, r)
	if err != nil {
		return nil, err
	}
	var eviction policyv1.Eviction
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, &eviction); err != nil {
		return nil, badRequest("error decoding the Eviction: %v", err)
	}
	if eviction.Name != to.name {
		return nil, badRequest("name in URL does not match name in Eviction object")
	}
	var opts metav1.DeleteOptions
	if eviction.DeleteOptions != nil {
		opts = *eviction.DeleteOptions
	}
	if q.dryRun() {
		opts.DryRun = q.write.DryRun
	}
	if err := s.Evict(to.ref(), opts); err != nil {
		return nil, err
	}
	return successResponse(http.StatusCreated, s.version, nil), nil
}
