package catalog

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// versionConverter returns the converter for a field manager whose results are cached.
func (r *KindVersion) versionConverter() runtime.ObjectConvertor {
	if r.IsCustom || len(r.Views) == 0 {
		return ownership.NoopConverter{}
	}
	return builtinVersions{}
}

// builtinVersions lets the field manager compare fields that were written in different versions of a built-in kind,
// such as HorizontalPodAutoscaler. Unlike a kind.View, it applies no defaults, which would count as a manager's changes.
type builtinVersions struct{ ownership.NoopConverter }

// ConvertToVersion implements runtime.ObjectConvertor.
func (builtinVersions) ConvertToVersion(in runtime.Object, target runtime.GroupVersioner) (runtime.Object, error) {
	from := in.GetObjectKind().GroupVersionKind()
	to := from
	if version, ok := target.(schema.GroupVersion); ok { // the versions of Event differ in their group
		to = version.WithKind(from.Kind)
	}
	if to == from {
		return in, nil
	}
	object, err := kind.Typed(in.(runtime.Unstructured).UnstructuredContent(), func() runtime.Object { return builtin.New(from) })
	if err != nil {
		return nil, err
	}
	if object, err = builtin.Scheme.ConvertToVersion(object, runtime.InternalGroupVersioner); err != nil {
		return nil, err
	}
	if object, err = builtin.Scheme.ConvertToVersion(object, to.GroupVersion()); err != nil {
		return nil, err
	}
	content, err := jsonmap.FromTyped(object)
	return &unstructured.Unstructured{Object: content}, err
}
