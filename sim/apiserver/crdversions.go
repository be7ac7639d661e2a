package apiserver

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// Each served version of a CRD is a resource of its own, and all of them share one store. As in
// apiextensions-apiserver, a request is defaulted, pruned, admitted and validated in its own version.
// Objects are converted only on their way into and out of the store. An object stays in the version
// in which it was stored, even if the CRD's storage version changes.

// inVersion returns a stored object as a version of its kind reads it: converted, and pruned with that
// version's schema. The defaults of that version are not applied.
func (s *Server) inVersion(res *resource, o *Object) (*Object, error) {
	if !res.custom || o.res.Version == res.Version {
		return o, nil
	}
	content, err := s.convertCustom(o.content, res)
	if err == nil && res.Conform != nil {
		content, err = res.Conform(content, false)
	}
	if err != nil {
		return nil, err
	}
	return &Object{res: res, ref: o.ref, key: o.key, version: o.version, content: content, stored: o}, nil
}

// toStorage returns an unsaved object as the store will hold it: converted to the storage version, and
// pruned with that version's schema. It also gets that version's defaults, which a real server applies
// whenever it reads from storage.
func (s *Server) toStorage(o *Object) (*Object, error) {
	storage := s.catalog.resources[o.res.index]
	if o.res.Version == storage.Version {
		return o, nil
	}
	content, err := s.convertCustom(o.content, storage)
	if err == nil && storage.Conform != nil {
		content, err = storage.Conform(content, true)
	}
	if err != nil {
		return nil, err
	}
	return &Object{res: storage, ref: o.ref, key: o.key, version: o.version, content: content}, nil
}

// asStored returns the object in the store from which inVersion made o, or else o itself.
func (o *Object) asStored() *Object { return cmp.Or(o.stored, o) }

// convertCustom converts a custom resource to another version. Without a conversion webhook, only
// apiVersion changes.
func (s *Server) convertCustom(content map[string]any, to *resource) (map[string]any, error) {
	if to.Converter.Name == "" {
		return with(content, "apiVersion", to.apiVersion), nil
	}
	return s.convert(to.Converter, content, to.apiVersion)
}

// manageFields returns an object with its managedFields after a write in the version res. The result
// must not be modified.
func (s *Server) manageFields(res *resource, this managedWrite, live, next map[string]any) (map[string]any, error) {
	entries := slices.Concat(managedEntriesOf(live), managedEntriesOf(next))
	inOtherVersion := func(v any) bool {
		m, _ := v.(map[string]any)
		return m["apiVersion"] != res.apiVersion
	}
	if !res.custom || !inOtherVersion(live) && !slices.ContainsFunc(entries, inOtherVersion) {
		return res.managers.write(this, live, next)
	}
	// The result may depend on a conversion webhook, so it is not cached.
	versions := customVersions{server: s, res: res}
	fields, err := res.newFieldManager(this.by, versions, versions)
	if err != nil {
		return nil, err
	}
	return this.run(fields, unstructuredCopy(live), unstructuredCopy(next))
}

// customVersions lets the field manager compare fields that were written in different versions of a CRD.
type customVersions struct {
	noopConverter
	server *Server
	res    *resource // the version of the request
}

// ConvertToVersion implements runtime.ObjectConvertor. It does not convert to a version that is not served.
func (v customVersions) ConvertToVersion(in runtime.Object, target runtime.GroupVersioner) (runtime.Object, error) {
	gvk, _ := target.KindForGroupVersionKinds([]schema.GroupVersionKind{v.res.GVK()})
	to := v.server.servedAs(gvk).res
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
	return unstructuredCopy(content), nil
}

// isRemoved reports whether the kind's CRD lacks a version. The managedFields of old objects may still name that version,
// and a real server then rejects every apply to those objects.
func (v customVersions) isRemoved(version string) bool {
	definition := v.server.lookUp(crdKind.Kind, v.res.gr.String())
	if definition == nil || version == "" {
		return false
	}
	for _, declared := range jsonobj.Items(definition.content, "spec", "versions") {
		if jsonobj.String(declared, "name") == version {
			return false
		}
	}
	return true
}

// ObjectToTyped implements managedfields.TypeConverter.
func (v customVersions) ObjectToTyped(o runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	res := cmp.Or(v.server.servedAs(o.GetObjectKind().GroupVersionKind()).res, v.res)
	content := o.(*unstructured.Unstructured).Object
	if res != v.res && res.Conform != nil { // without a webhook, the object still has the fields of the request's version
		var err error
		if content, err = res.Conform(content, false); err != nil {
			return nil, err
		}
	}
	return res.Rules.Code().Types().ObjectToTyped(asObject(content), options...)
}

// TypedToObject implements managedfields.TypeConverter.
func (customVersions) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	return managedfields.NewDeducedTypeConverter().TypedToObject(value)
}
