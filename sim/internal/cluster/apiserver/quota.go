package apiserver

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	quota "k8s.io/apiserver/pkg/quota/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// chargeQuota implements the ResourceQuota admission plugin: a new object must fit the remaining
// quota of its namespace, and is added to the usage. Limits are read from the quota's status, which
// the quota controller copies from the spec, so a quota without a status limits nothing.
func (s *Server) chargeQuota(res *catalog.KindVersion, object map[string]any, w params.WriteOptions) error {
	return s.charge(res, object, nil, w)
}

// chargeQuotaIncrease checks an update against the ResourceQuotas, counting only the usage that the
// update adds. Only PersistentVolumeClaims, pods and Services have a usage that can change.
func (s *Server) chargeQuotaIncrease(old *Object, object map[string]any, w params.WriteOptions) error {
	switch old.Resource().RefKind {
	case "PersistentVolumeClaim", "Pod", "Service":
		return s.charge(old.Resource(), object, old, w)
	}
	return nil
}

// charge checks a write against the quotas of its namespace and updates their usage. old is nil for
// a create.
func (s *Server) charge(res *catalog.KindVersion, object map[string]any, old *Object, w params.WriteOptions) error {
	all, measure := s.List("ResourceQuota", jsonmap.Text(jsonmap.Child(object, "metadata"), "namespace")), builtin.Quota(res.GroupResource)
	if len(all) == 0 || measure == nil || !res.Namespaced || s.bare.Disabled("ResourceQuota") {
		return nil
	}
	request, err := quotaRequest(res, object, old, w)
	if err != nil {
		return err
	}
	before := make([]corev1.ResourceQuota, len(all))
	for i, o := range all {
		before[i] = *As[corev1.ResourceQuota](o)
	}
	after, err := resourcequota.CheckRequest(before, request, measure, nil)
	if err != nil || w.DryRun {
		return err
	}
	for i := range after {
		if quota.Equals(before[i].Status.Used, after[i].Status.Used) {
			continue
		}
		if _, err := s.update(all[i], jsonmap.MustFromTyped(&after[i]), params.WriteOptions{Subresource: "status", Put: true, Manager: serverManager}); err != nil {
			return err
		}
	}
	return nil
}

// quotaRequest describes a write to Kubernetes' quota evaluators. old is nil for a create.
func quotaRequest(res *catalog.KindVersion, object map[string]any, old *Object, w params.WriteOptions) (admission.Attributes, error) {
	typed, err := res.Rules.Code().Codec.Decode(object)
	if err != nil {
		return nil, err
	}
	operation := admission.Create
	var previous runtime.Object
	if old != nil {
		operation = admission.Update
		if previous, err = res.Rules.Code().Codec.Decode(old.Content()); err != nil {
			return nil, err
		}
	}
	gvk, meta := res.GVK(), jsonmap.Child(object, "metadata")
	return admission.NewAttributesRecord(typed, previous, gvk, jsonmap.Text(meta, "namespace"), jsonmap.Text(meta, "name"),
		gvk.GroupVersion().WithResource(res.Plural), w.Subresource, operation, nil, w.DryRun, nil), nil
}

// Recount updates a quota's status from the existing objects, as the quota controller does.
func (s *Server) Recount(ref engine.Ref) error {
	o := s.lookUp(ref.Kind, ref.Key())
	if o == nil {
		return nil
	}
	q := As[corev1.ResourceQuota](o).DeepCopy()
	used, err := s.quotaUsage(q)
	if err != nil || equality.Semantic.DeepEqual(q.Spec.Hard, q.Status.Hard) && quota.Equals(q.Status.Used, used) {
		return err
	}
	q.Status = corev1.ResourceQuotaStatus{Hard: q.Spec.Hard, Used: used}
	_, err = s.update(o, jsonmap.MustFromTyped(q), params.WriteOptions{Subresource: "status", Put: true, Manager: "kube-controller-manager"})
	return err
}

// quotaUsage returns the current usage of each resource that a quota limits.
func (s *Server) quotaUsage(q *corev1.ResourceQuota) (corev1.ResourceList, error) {
	names := quota.ResourceNames(q.Spec.Hard)
	counted := q.DeepCopy() // evaluators read the limits from the status
	counted.Status.Hard = q.Spec.Hard
	all := corev1.ResourceList{}
	for _, name := range names {
		all[name] = apiresource.MustParse("0")
	}
	for _, res := range s.catalog.Resources {
		measure := builtin.Quota(res.GroupResource)
		if !res.Namespaced || res.Internal || measure == nil || len(measure.MatchingResources(names)) == 0 {
			continue
		}
		for _, o := range objectstore.Within(s.store(res).Objects, q.Namespace) {
			typed, err := res.Rules.Code().Codec.Decode(o.Content())
			if err != nil {
				return nil, err
			}
			if counts, err := measure.Matches(counted, typed); err != nil || !counts {
				continue
			}
			usage, err := measure.Usage(typed)
			if err != nil {
				return nil, err
			}
			all = quota.Add(all, usage)
		}
	}
	return quota.Mask(all, names), nil
}
