package admit

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/crdserverscheme"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/informers"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// This file implements the interfaces through which Kubernetes' admission code looks up kinds and
// objects. All objects are passed as unstructured.

// admissionKinds implements admission.ObjectInterfaces for the server's kinds.
type admissionKinds struct {
	ownership.NoopConverter
	*Admitter
}

var _ admission.ObjectInterfaces = admissionKinds{}

// Typer tells Kubernetes' code the kind of an unstructured object.
var Typer = crdserverscheme.NewUnstructuredObjectTyper()

func (k admissionKinds) GetObjectCreater() runtime.ObjectCreater                       { return k }
func (admissionKinds) GetObjectTyper() runtime.ObjectTyper                             { return Typer }
func (k admissionKinds) GetObjectDefaulter() runtime.ObjectDefaulter                   { return k }
func (k admissionKinds) GetObjectConvertor() runtime.ObjectConvertor                   { return k }
func (k admissionKinds) GetEquivalentResourceMapper() runtime.EquivalentResourceMapper { return k }

// Default implements runtime.ObjectDefaulter. It leaves an object that cannot be decoded unchanged;
// validation rejects that object later.
func (k admissionKinds) Default(o runtime.Object) {
	u := o.(*unstructured.Unstructured)
	at := k.ServedAs(u.GroupVersionKind())
	if at.Res == nil || at.View != nil || at.Res.Index < 0 {
		return // defaults are applied when the object is converted to the storage version, if it has one
	}
	if content, err := at.Res.Rules.Code().Complete(u.Object); err == nil {
		u.Object = content
	}
}

// Convert implements runtime.ObjectConvertor for two versions of the same kind.
func (k admissionKinds) Convert(in, out, _ any) (err error) {
	from, to := in.(*unstructured.Unstructured), out.(*unstructured.Unstructured)
	content := from.Object
	if from.GroupVersionKind() != to.GroupVersionKind() {
		if view := k.ServedAs(from.GroupVersionKind()).View; view != nil {
			content, err = view.In(content)
		}
		switch at := k.ServedAs(to.GroupVersionKind()); {
		case err != nil || at.Res == nil:
		case at.View != nil:
			content, err = at.View.Out(content)
		case at.Res.IsCustom:
			content, err = k.ConvertCustom(content, at.Res)
		}
	}
	to.Object = content
	return err
}

// EquivalentResourcesFor implements runtime.EquivalentResourceMapper.
func (k admissionKinds) EquivalentResourcesFor(of schema.GroupVersionResource, _ string) (all []schema.GroupVersionResource) {
	res := k.Catalog().ByPath[of].Res
	for _, e := range k.Catalog().Served {
		if res != nil && e.Res.GroupResource == res.GroupResource {
			all = append(all, e.GroupVersion().WithResource(e.Res.Plural))
		}
	}
	return all
}

// KindFor implements runtime.EquivalentResourceMapper.
func (k admissionKinds) KindFor(of schema.GroupVersionResource, _ string) schema.GroupVersionKind {
	return k.Catalog().ByPath[of].Shown.GVK()
}

// GetTypeConverter implements patch.TypeConverterManager.
func (k admissionKinds) GetTypeConverter(gvk schema.GroupVersionKind) managedfields.TypeConverter {
	if e := k.ServedAs(gvk); e.Res != nil {
		return e.Shown.Rules.Code().Types()
	}
	return nil
}

// namespaceLister reads namespaces from the store. For a missing one it returns the namespace as
// kube-apiserver would create it.
type namespaceLister struct {
	corelisters.NamespaceLister
	chain *Admitter
}

func (n namespaceLister) Get(name string) (*corev1.Namespace, error) {
	if o := n.chain.LookUp("Namespace", name); o != nil {
		return objectstore.DecodeAs[corev1.Namespace](o), nil
	}
	made := &corev1.Namespace{}
	made.Name, made.Labels = name, map[string]string{corev1.LabelMetadataName: name}
	return made, nil
}

// paramInformer presents the stored parameter objects of a policy as an informer.
type paramInformer struct {
	cache.SharedIndexInformer // embedded only to satisfy the interface; no informer is started
	chain                     *Admitter
	res                       *catalog.KindVersion
	namespace                 string
}

var _ informers.GenericInformer = paramInformer{}

func (paramInformer) HasSynced() bool                       { return true }
func (p paramInformer) Informer() cache.SharedIndexInformer { return p }
func (p paramInformer) Lister() cache.GenericLister         { return p }
func (p paramInformer) ByNamespace(namespace string) cache.GenericNamespaceLister {
	p.namespace = namespace
	return p
}

// Get implements cache.GenericNamespaceLister.
func (p paramInformer) Get(name string) (runtime.Object, error) {
	if o := p.chain.Collection(p.res).Get(engine.Ref{Namespace: p.namespace, Name: name}.Key()); o != nil {
		return objectstore.AsObject(o.Content()), nil
	}
	return nil, p.res.NotFound(name)
}

// List implements cache.GenericNamespaceLister.
func (p paramInformer) List(selector labels.Selector) (all []runtime.Object, err error) {
	for _, o := range objectstore.Within(p.chain.Collection(p.res).Objects, p.namespace) {
		if u := (&unstructured.Unstructured{Object: o.Content()}); selector.Matches(labels.Set(u.GetLabels())) {
			all = append(all, u)
		}
	}
	return all, nil
}
