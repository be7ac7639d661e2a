package oracle

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// isImmutable reports whether Kubernetes forbids the update that would remove a difference from the state end.
func (j *judge) isImmutable(d state.Diff, end state.Snapshot) bool {
	if d.Field == "" {
		return false
	}
	if !isRestricted(d.Object.Kind, d.Field) && !jsonobj.Bool(d.FoundObject.Content(), "immutable") {
		return false
	}
	if d.Object.Kind == "PersistentVolumeClaim" && d.Field == "spec.resources.requests.storage" && !isExpandable(d.FoundObject.Content(), end) {
		return true
	}
	return !passesValidation(d, j.Builtin())
}

// isExpandable reports whether the class of a claim lets it grow. An admission plugin checks that, not the validation.
func isExpandable(claim map[string]any, s state.Snapshot) bool {
	class := cmp.Or(jsonobj.String(claim, "metadata", "annotations", corev1.BetaStorageClassAnnotation), jsonobj.String(claim, "spec", "storageClassName"))
	return jsonobj.Bool(s.Content(engine.Ref{Kind: "StorageClass", Name: class}), "allowVolumeExpansion")
}

// passesValidation reports whether the API server accepts an update that gives one field its expected value.
func passesValidation(d state.Diff, resources []kind.Resource) bool {
	old := d.FoundObject.Content()
	i := slices.IndexFunc(resources, func(r kind.Resource) bool {
		return r.Kind == old["kind"] && r.GVK().GroupVersion().String() == old["apiVersion"]
	})
	next, _ := withField(old, d.ExpectedObject.Content(), "", d.Field).(map[string]any)
	if i < 0 || !state.Equal(state.Flatten(next).Leaves[d.Field], d.Expected) { // no rules, or an item that only one list has
		return false
	}
	rules := resources[i].Rules
	_, err := rules.Update(next, rules.State(old), "", nil)
	return err == nil
}

// withField returns a copy of value, which is at path, in which one field is taken from other. It neither adds nor
// removes the named items of a list.
func withField(value, other any, path, field string) any {
	if path == field || value == nil {
		return other
	}
	leadsThere := func(path string) bool {
		return path == field || strings.HasPrefix(field, path+".") || strings.HasPrefix(field, path+"[")
	}
	switch v := value.(type) {
	case map[string]any:
		result := maps.Clone(v)
		others, _ := other.(map[string]any)
		for _, key := range slices.Concat(slices.Collect(maps.Keys(v)), slices.Collect(maps.Keys(others))) {
			if inner := strings.TrimPrefix(path+"."+key, "."); leadsThere(inner) {
				if result[key] = withField(v[key], others[key], inner, field); result[key] == nil {
					delete(result, key)
				}
			}
		}
		return result
	case []any:
		result := slices.Clone(v)
		others, _ := other.([]any)
		for i, name := range state.ItemNames(path, v) {
			if j, inner := slices.Index(state.ItemNames(path, others), name), path+"["+name+"]"; j >= 0 && leadsThere(inner) {
				result[i] = withField(v[i], others[j], inner, field)
			}
		}
		return result
	}
	return value
}

// restricted lists, by kind, the beginnings of the paths whose update Kubernetes forbids, always or in some states.
// Its validation then decides: see isImmutable. The validation is not asked about other fields, because it also
// rejects a change that needs a second one.
var restricted = map[string][]string{
	"Deployment":  {"spec.selector"},
	"ReplicaSet":  {"spec.selector"},
	"DaemonSet":   {"spec.selector"},
	"StatefulSet": {"spec.selector", "spec.volumeClaimTemplates", "spec.serviceName", "spec.podManagementPolicy"},
	"Job": {
		"spec.selector", "spec.template", "spec.completions", "spec.completionMode", "spec.backoffLimitPerIndex",
		"spec.podFailurePolicy", "spec.successPolicy", "spec.managedBy", "spec.scheduling",
	},
	"Pod":                   {"spec."},
	"PersistentVolumeClaim": {"spec."},
	"PersistentVolume":      {"spec."},
	"Service":               {"spec.loadBalancerClass"},
	"Secret":                {"type"},
	"RoleBinding":           {"roleRef"},
	"ClusterRoleBinding":    {"roleRef"},
	"StorageClass":          {"parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"},
	"CSIDriver":             {"spec.attachRequired", "spec.volumeLifecycleModes"},
	"CSIStorageCapacity":    {"nodeTopology", "storageClassName"},
	"VolumeAttachment":      {"spec."},
	"VolumeAttributesClass": {"driverName", "parameters"},
	"PriorityClass":         {"value", "preemptionPolicy"},
	"IngressClass":          {"spec.controller"},
	"RuntimeClass":          {"handler"},
	"EndpointSlice":         {"addressType"},
	"ResourceQuota":         {"spec.scopes"},
}

func isRestricted(kind, field string) bool {
	return slices.ContainsFunc(restricted[kind], func(prefix string) bool { return strings.HasPrefix(field, prefix) })
}
