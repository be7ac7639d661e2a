package apiserver

import (
	"encoding/json"
	"fmt"
	"math"
	"sync"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/kube-openapi/pkg/spec3"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/openapi"
)

// A Scale is not stored, so it has no managedFields of its own. For a server-side apply, Kubernetes' ScaleHandler
// copies the owners of the parent's replicas to the Scale, and copies the new owners back.

// unsetReplicas is what apiextensions-apiserver puts into the Scale of a custom resource that has no replicas.
const unsetReplicas = math.MinInt32

// scaleFieldManager derives its schema from the Go type, because client-go has no schema for Scale.
var scaleFieldManager = sync.OnceValues(func() (*managedfields.FieldManager, error) {
	encoded, err := openapi.Document(catalog.ListPath(scaleKind.APIVersion), []Resource{scaleKind.Resource})
	if err != nil {
		return nil, err
	}
	var document spec3.OpenAPI
	if err := json.Unmarshal(encoded, &document); err != nil {
		return nil, err
	}
	types, err := managedfields.NewTypeConverter(document.Components.Schemas, false)
	if err != nil {
		return nil, err
	}
	return scaleKind.Managers.NewFieldManager(ownership.ManagerID{Subresource: "scale"}, types, ownership.NoopConverter{})
})

// applyScale returns the Scale of parent after a server-side apply, and the new managedFields of parent.
func (s *Server) applyScale(parent *Object, body []byte, w params.WriteOptions) (scale map[string]any, entries []any, err error) {
	owners := ownership.UnstructuredCopy(parent.Content()).GetManagedFields()
	handler := managedfields.NewScaleHandler(owners, parent.Resource().GVK().GroupVersion(), s.replicasPaths(parent.Resource(), owners))
	live, err := liveScale(parent, handler)
	if err != nil {
		return nil, nil, err
	}
	intent, err := httpbody.Decode(scaleKind, runtime.ContentTypeYAML, body)
	if err != nil {
		return nil, nil, err
	}
	applied, err := mergeScale(live, intent, w)
	if err != nil {
		return nil, nil, err
	}
	if parent.Resource().IsCustom && applied.Spec != live.Spec {
		return nil, nil, unconvertibleScale(intent)
	}
	if parent.Resource().IsCustom && applied.Spec.Replicas == unsetReplicas {
		return nil, nil, apireply.BadRequest("the spec replicas field %q cannot be empty", parent.Resource().Scale.SpecReplicasPath)
	}
	owners, err = handler.ToParent(applied.ManagedFields)
	if err != nil {
		return nil, nil, err
	}
	var encoded unstructured.Unstructured
	encoded.SetManagedFields(owners)
	applied.ManagedFields = nil // they have a time from the wall clock, which a webhook must not see
	scale = jsonmap.MustFromTyped(applied)
	if err := completeIdentity(scale, parent.Ref()); err != nil {
		return nil, nil, err
	}
	return scale, ownership.EntriesOf(encoded.Object), nil
}

// unconvertibleScale returns the error with which kube-apiserver answers an apply that changes the Scale of a custom
// resource: it passes the Scale to the converter of the CRD. A controller that relies on such an apply must fail here too.
func unconvertibleScale(intent map[string]any) error {
	named := unstructured.Unstructured{Object: intent}
	return fmt.Errorf("failed to convert new object (%s/%s; %s) to proper version: request to convert CR to an invalid group/version: %s",
		named.GetNamespace(), named.GetName(), named.GroupVersionKind(), named.GetAPIVersion())
}

// liveScale returns the Scale into which an apply is merged.
func liveScale(parent *Object, handler *managedfields.ScaleHandler) (*autoscalingv1.Scale, error) {
	scale, err := typedScale(scaleOf(parent))
	if err != nil {
		return nil, err
	}
	_, hasReplicas, _ := unstructured.NestedFieldNoCopy(parent.Content(), splitPath(parent.Resource().Scale.SpecReplicasPath)...)
	if parent.Resource().IsCustom && !hasReplicas {
		scale.Spec.Replicas = unsetReplicas
	}
	scale.ManagedFields, err = handler.ToSubresource()
	return scale, err
}

// mergeScale returns live with the applied configuration merged in.
func mergeScale(live *autoscalingv1.Scale, intent map[string]any, w params.WriteOptions) (*autoscalingv1.Scale, error) {
	fields, err := scaleFieldManager()
	if err != nil {
		return nil, err
	}
	apply := ownership.ManagedWrite{By: w.ManagerID(), Intent: true, Force: w.Force}
	merged, err := apply.Run(fields, ownership.UnstructuredCopy(jsonmap.MustFromTyped(live)), ownership.UnstructuredCopy(intent))
	if err != nil {
		return nil, err
	}
	return typedScale(merged)
}

func typedScale(content map[string]any) (*autoscalingv1.Scale, error) {
	scale := &autoscalingv1.Scale{}
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, scale)
	return scale, err
}

// replicasPaths returns the path of the replicas in the version res and in the version of each owner.
func (s *Server) replicasPaths(res *catalog.KindVersion, owners []metav1.ManagedFieldsEntry) managedfields.ResourcePathMappings {
	paths := managedfields.ResourcePathMappings{}
	for _, owner := range owners {
		version := s.servedAs(schema.FromAPIVersionAndKind(owner.APIVersion, res.Kind))
		paths[owner.APIVersion] = replicasPath(version.Res)
	}
	paths[res.APIVersion] = replicasPath(res)
	return paths
}

// replicasPath returns nil for a version that is not served or has no scale subresource. The ScaleHandler then leaves
// the owners in that version unchanged.
func replicasPath(res *catalog.KindVersion) (path fieldpath.Path) {
	if res == nil || res.Scale == nil {
		return nil
	}
	for _, name := range splitPath(res.Scale.SpecReplicasPath) {
		path = append(path, fieldpath.PathElement{FieldName: &name})
	}
	return path
}
