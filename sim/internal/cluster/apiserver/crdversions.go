package apiserver

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Each served version of a CRD is a resource of its own, and all of them share one store. As in
// apiextensions-apiserver, a request is defaulted, pruned, admitted and validated in its own version.
// Objects are converted only on their way into and out of the store. An object stays in the version
// in which it was stored, even if the CRD's storage version changes.

// inVersion returns a stored object as a version of its kind reads it: converted, and pruned with that
// version's schema. The defaults of that version are not applied.
func (s *Server) inVersion(res *catalog.KindVersion, o *Object) (*Object, error) {
	if !res.IsCustom || o.Resource().Version == res.Version {
		return o, nil
	}
	content, err := s.convertCustom(o.Content(), res)
	if err == nil && res.Conform != nil {
		content, err = res.Conform(content, false)
	}
	if err != nil {
		return nil, err
	}
	return o.Converted(res, content), nil
}

// toStorage returns an unsaved object as the store will hold it: converted to the storage version, and
// pruned with that version's schema. It also gets that version's defaults, which a real server applies
// whenever it reads from storage.
func (s *Server) toStorage(o *Object) (*Object, error) {
	storage := s.catalog.Resources[o.Resource().Index]
	if o.Resource().Version == storage.Version {
		return o, nil
	}
	content, err := s.convertCustom(o.Content(), storage)
	if err == nil && storage.Conform != nil {
		content, err = storage.Conform(content, true)
	}
	if err != nil {
		return nil, err
	}
	return o.Variant(storage, content), nil
}

// convertCustom converts a custom resource to another version. Without a conversion webhook, only
// apiVersion changes.
func (s *Server) convertCustom(content map[string]any, to *catalog.KindVersion) (map[string]any, error) {
	if to.Converter.Name == "" {
		return jsonmap.With(content, "apiVersion", to.APIVersion), nil
	}
	return s.convert(to.Converter, content, to.APIVersion)
}

// customVersions lets the field manager compare fields that were written in different versions of a CRD.
type customVersions struct {
	ownership.NoopConverter
	server *Server
	res    *catalog.KindVersion // the version of the request
}

// ConvertToVersion implements runtime.ObjectConvertor. It does not convert to a version that is not served.
func (v customVersions) ConvertToVersion(in runtime.Object, target runtime.GroupVersioner) (runtime.Object, error) {
	gvk, _ := target.KindForGroupVersionKinds([]schema.GroupVersionKind{v.res.GVK()})
	to := v.server.servedAs(gvk).Res
	if to == nil && v.isRemoved(gvk.Version) {
		return nil, fmt.Errorf("request to convert CR to an invalid group/version: %s", gvk.GroupVersion())
	}
	if to == nil {
		return in, nil
	}
	content, err := v.server.convertCustom(in.(*unstructured.Unstructured).Object, to)
	if err != nil {
		return nil, err
	}
	return ownership.UnstructuredCopy(content), nil
}

// isRemoved reports whether the kind's CRD lacks a version. The managedFields of old objects may still name that version,
// and a real server then rejects every apply to those objects.
func (v customVersions) isRemoved(version string) bool {
	definition := v.server.lookUp(builtin.CRDKind.Kind, v.res.GroupResource.String())
	if definition == nil || version == "" {
		return false
	}
	for _, declared := range jsonobj.Items(definition.Content(), "spec", "versions") {
		if jsonobj.String(declared, "name") == version {
			return false
		}
	}
	return true
}

// ObjectToTyped implements managedfields.TypeConverter.
func (v customVersions) ObjectToTyped(o runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	res := cmp.Or(v.server.servedAs(o.GetObjectKind().GroupVersionKind()).Res, v.res)
	content := o.(*unstructured.Unstructured).Object
	if res != v.res && res.Conform != nil { // without a webhook, the object still has the fields of the request's version
		var err error
		if content, err = res.Conform(content, false); err != nil {
			return nil, err
		}
	}
	return res.Rules.Code().Types().ObjectToTyped(objectstore.AsObject(content), options...)
}

// TypedToObject implements managedfields.TypeConverter.
func (customVersions) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	return managedfields.NewDeducedTypeConverter().TypedToObject(value)
}
