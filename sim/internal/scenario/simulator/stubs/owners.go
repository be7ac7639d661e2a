package stubs

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// maxOwners bounds a chain of owners, which may be a cycle.
const maxOwners = 8

// ownersOf returns the owner of an object, the owner of that owner, and so on, including deleted ones. Of several
// owners it follows the controller, or else the first.
func (s *systemStubs) ownersOf(o *apiserver.Object) (chain []*apiserver.Object) {
	for len(chain) < maxOwners {
		object := &unstructured.Unstructured{Object: o.Content()}
		references := object.GetOwnerReferences()
		if len(references) == 0 {
			break
		}
		if o = s.owner(cmp.Or(metav1.GetControllerOf(object), &references[0]), o.Ref().Namespace); o == nil {
			break
		}
		chain = append(chain, o)
	}
	return chain
}

// owner returns the object that an owner reference in a namespace names, or nil.
func (s *systemStubs) owner(reference *metav1.OwnerReference, namespace string) *apiserver.Object {
	group, _, _ := strings.Cut(reference.APIVersion, "/")
	isOwner := func(o *apiserver.Object) bool { return o.UID() == string(reference.UID) }
	for _, kind := range []string{reference.Kind, reference.Kind + "." + group} { // the second form tells namesakes apart
		for _, in := range []string{namespace, ""} {
			if o, err := s.stubs.state.Get(engine.Ref{Kind: kind, Namespace: in, Name: reference.Name}); err == nil && isOwner(o) {
				return o
			}
		}
		if i := slices.IndexFunc(s.deleted[kind], isOwner); i >= 0 {
			return s.deleted[kind][i]
		}
	}
	return nil
}

// topOwner returns the last of an object's owners, such as the custom resource behind a pod's StatefulSet, as a UID.
// It returns "" for an object without owners.
func (s *systemStubs) topOwner(o *apiserver.Object) string {
	if chain := s.ownersOf(o); len(chain) > 0 {
		return chain[len(chain)-1].UID()
	}
	return ""
}

// ownLabels returns the labels of a pod that the author of its workload chose, without those that Kubernetes added,
// such as the pod's index. fixed holds the keys that the workload selects its pods by, which no edit can remove.
func (s *systemStubs) ownLabels(pod *apiserver.Object) (own map[string]string, fixed []string) {
	own = maps.Clone(podOf(pod).Labels)
	for _, owner := range s.ownersOf(pod) {
		if group := owner.GroupResource().Group; group != "apps" && group != "batch" {
			break
		}
		template, isWorkload, _ := unstructured.NestedStringMap(owner.Content(), "spec", "template", "metadata", "labels")
		if !isWorkload {
			break
		}
		selector, _, _ := unstructured.NestedStringMap(owner.Content(), "spec", "selector", "matchLabels")
		fixed = slices.Sorted(maps.Keys(selector))
		maps.DeleteFunc(own, func(key, value string) bool {
			// The API server writes the name and the UID of a Job into its template.
			return template[key] != value || owner.Ref().Kind == "Job" && (value == owner.UID() || value == owner.Ref().Name)
		})
	}
	return own, slices.DeleteFunc(fixed, func(key string) bool { _, isOwn := own[key]; return !isOwn })
}

// selectorFor returns a selector for the pods that run the same application as this one, or "" if the pod has no labels
// of its own. Without a conventional label the selector requires only keys, because a value may name one instance.
func (s *systemStubs) selectorFor(pod *apiserver.Object) string {
	own, fixed := s.ownLabels(pod)
	for _, key := range []string{"app.kubernetes.io/name", "app", "app.kubernetes.io/component"} {
		if value := own[key]; value != "" {
			return key + "=" + value
		}
	}
	if len(fixed) == 0 && len(own) > 0 {
		return slices.Min(slices.Collect(maps.Keys(own)))
	}
	return strings.Join(fixed, ",")
}
