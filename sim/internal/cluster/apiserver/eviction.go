package apiserver

import (
	"maps"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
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
	next := jsonmap.With(o.Content(), "status", s.withCondition(jsonmap.Child(o.Content(), "status"), map[string]any{"type": string(corev1.DisruptionTarget),
		"status": "True", "reason": "EvictionByEvictionAPI", "message": "Eviction API: evicting"}))
	next["metadata"] = maps.Clone(o.Meta())
	if jsonmap.Equal(next, o.Content()) {
		return o
	}
	return s.write(o.Resource(), o, next)
}

// spendBudget takes one disruption from the budget that selects a pod.
func (s *Server) spendBudget(o *Object, dryRun bool) error {
	var budgets []policyv1.PodDisruptionBudget
	for _, budget := range s.List("PodDisruptionBudget", o.Ref().Namespace) {
		budgets = append(budgets, *As[policyv1.PodDisruptionBudget](budget).DeepCopy())
	}
	if budgets == nil {
		return nil
	}
	pod, err := o.Resource().Rules.Code().Codec.Decode(o.Content())
	if err != nil {
		return err
	}
	spent, err := builtin.MayEvict(pod, budgets)
	if spent == nil || dryRun {
		return err
	}
	// Kubernetes' code wrote wall-clock times; replace them with the run's time.
	old, now := s.lookUp("PodDisruptionBudget", spent.Namespace+"/"+spent.Name), metav1.NewTime(s.clock.Wall())
	spent.Status.DisruptedPods[o.Ref().Name] = now
	for i, c := range spent.Status.Conditions {
		if !meta.IsStatusConditionPresentAndEqual(As[policyv1.PodDisruptionBudget](old).Status.Conditions, c.Type, c.Status) {
			spent.Status.Conditions[i].LastTransitionTime = now
		}
	}
	_, err = s.update(old, jsonmap.MustFromTyped(spent), params.WriteOptions{Subresource: "status", Put: true, Manager: serverManager})
	return err
}

// serveEviction serves POST pods/x/eviction.
func (s *Server) serveEviction(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	content, err := s.admittedBody(evictionKind, to, q, r)
	if err != nil {
		return nil, err
	}
	var eviction policyv1.Eviction
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, &eviction); err != nil {
		return nil, apireply.BadRequest("error decoding the Eviction: %v", err)
	}
	if eviction.Name != to.name {
		return nil, apireply.BadRequest("name in URL does not match name in Eviction object")
	}
	var opts metav1.DeleteOptions
	if eviction.DeleteOptions != nil {
		opts = *eviction.DeleteOptions
	}
	if q.DryRun() {
		opts.DryRun = q.Write.DryRun
	}
	if pod, err := s.Get(to.ref()); err == nil && s.denyEviction != nil { // Evict reports a missing pod
		if reason := s.denyEviction(pod.Content(), len(opts.DryRun) > 0); reason != "" {
			return nil, apireply.StatusError(http.StatusTooManyRequests, "", reason)
		}
	}
	if err := s.Evict(to.ref(), opts); err != nil {
		return nil, err
	}
	return apireply.Success(http.StatusCreated, s.version, nil), nil
}
