// Package objectstore holds the revisions of objects with their cached encodings, and the sorted objects and recent
// writes of each kind.
package objectstore

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// An Object is one immutable revision of an object. Its encodings and typed view are computed on
// first use, so, like the server, it is not safe for concurrent use.
type Object struct {
	res     *catalog.KindVersion
	ref     engine.Ref
	key     string
	version uint64
	content map[string]any
	// original is the object as it was written, before a later change of its CRD's schema was
	// applied to it. It is nil if there was no such change.
	original *Object
	// stored is the object in the store, if this one shows it in another version of its CRD.
	stored *Object

	wire      []byte
	item      []byte
	binary    []byte
	frameType string
	frame     []byte

	state *kind.State // the content without run-specific metadata; shared between runs, computed on demand
	typed runtime.Object
}

var _ engine.Revision = (*Object)(nil)

// NewObject wraps content and sets its resourceVersion. The metadata must hold the object's name
// and must not be shared yet.
func NewObject(res *catalog.KindVersion, content map[string]any, version uint64) *Object {
	if res.GroupKind == builtin.CRDKind {
		frozen.Freeze(content)
	}
	meta := jsonmap.Child(content, "metadata")
	meta["resourceVersion"] = strconv.FormatUint(version, 10)
	ref := engine.Ref{Kind: res.RefKind, Namespace: jsonmap.Text(meta, "namespace"), Name: jsonmap.Text(meta, "name")}
	return &Object{res: res, ref: ref, key: ref.Key(), version: version, content: content}
}

// Ref returns the object's kind, namespace and name.
func (o *Object) Ref() engine.Ref { return o.ref }

// Version returns the resourceVersion.
func (o *Object) Version() uint64 { return o.version }

// Content returns the object as decoded JSON. It is shared and must not be modified.
func (o *Object) Content() map[string]any { return o.content }

// GroupResource returns the group and resource of the object's kind.
func (o *Object) GroupResource() schema.GroupResource { return o.res.GroupResource }

// UID returns metadata.uid.
func (o *Object) UID() string { return jsonmap.Text(o.Meta(), "uid") }

// Meta returns the object's metadata. It is shared.
func (o *Object) Meta() map[string]any { return jsonmap.Child(o.content, "metadata") }

// State returns the object without its run-specific metadata.
func (o *Object) State() *kind.State {
	if o.state == nil {
		o.state = o.res.Rules.State(o.content)
	}
	return o.state
}

// CacheState stores the State that the content was built from, unless that has time placeholders.
func (o *Object) CacheState(state *kind.State) {
	if !state.TellsTime {
		o.state = state
	}
}

// At returns a copy with another resourceVersion. The last state of a deleted object carries the
// version of the write that removed it.
func (o *Object) At(version uint64) *Object {
	meta := jsonmap.With(o.Meta(), "resourceVersion", strconv.FormatUint(version, 10))
	return &Object{res: o.res, ref: o.ref, key: o.key, version: version,
		content: jsonmap.With(o.content, "metadata", meta), state: o.state}
}

// Typed returns the object decoded into its Go type. The part that runs have in common is decoded
// once for all of them, so the results share data and must not be modified. An error names the
// field that does not fit the type.
func (o *Object) Typed() (runtime.Object, error) {
	if o.typed != nil {
		return o.typed, nil
	}
	if o.res.New == nil {
		return nil, fmt.Errorf("kind %s has no typed form", o.res.Kind)
	}
	common, err := o.State().Typed(o.res.New)
	if err != nil {
		return nil, err
	}
	o.typed = shallowCopy(common)
	accessor, has := o.typed.(metav1.ObjectMetaAccessor)
	if !has {
		return o.typed, nil // an internal kind without metadata
	}
	return o.typed, o.setRunMetadata(accessor.GetObjectMeta())
}

func shallowCopy(object runtime.Object) runtime.Object {
	clone := reflect.New(reflect.TypeOf(object).Elem())
	clone.Elem().Set(reflect.ValueOf(object).Elem())
	return clone.Interface().(runtime.Object)
}

// setRunMetadata sets the run-specific metadata, such as resourceVersion, on an object decoded into
// its Go type.
func (o *Object) setRunMetadata(view metav1.Object) error {
	view.SetResourceVersion(jsonmap.Text(o.Meta(), "resourceVersion"))
	if created, err := time.Parse(time.RFC3339, jsonmap.Text(o.Meta(), "creationTimestamp")); err == nil {
		view.SetCreationTimestamp(metav1.Time{Time: created.Local()})
	}
	entries, _ := o.Meta()["managedFields"].([]any)
	if entries == nil {
		return nil
	}
	managed, err := ownership.DecodeEntries(entries)
	view.SetManagedFields(managed)
	return err
}

// DecodeAs returns an object decoded into its Go type. The result is shared. It panics if the kind has another Go type.
func DecodeAs[T any](o *Object) *T {
	typed, err := o.Typed()
	if err != nil {
		panic(fmt.Sprintf("apiserver.As: %s at resourceVersion %d: %v", o.ref, o.version, err))
	}
	view, ok := typed.(any).(*T)
	if !ok {
		panic(fmt.Sprintf("apiserver.As: %s is a %T, not a %s", o.ref, typed, reflect.TypeFor[*T]()))
	}
	return view
}

// ServedAt converts the object to an endpoint's API version.
func (o *Object) ServedAt(e catalog.Endpoint) (*Object, error) {
	if e.View == nil {
		return o, nil
	}
	content, err := e.View.Out(o.content)
	return o.Variant(e.Shown, content), err
}

// Wrap returns an object that is not stored, or not yet. It leaves content unchanged.
func Wrap(res *catalog.KindVersion, ref engine.Ref, version uint64, content map[string]any) *Object {
	return &Object{res: res, ref: ref, key: ref.Key(), version: version, content: content}
}

// Variant returns the same revision with other content, which is in the version res.
func (o *Object) Variant(res *catalog.KindVersion, content map[string]any) *Object {
	return &Object{res: res, ref: o.ref, key: o.key, version: o.version, content: content}
}

// Converted is like Variant, for a stored object. The result remembers o, which AsStored returns.
func (o *Object) Converted(res *catalog.KindVersion, content map[string]any) *Object {
	shown := o.Variant(res, content)
	shown.stored = o
	return shown
}

// AsStored returns the object in the store from which Converted made o, or else o itself.
func (o *Object) AsStored() *Object { return cmp.Or(o.stored, o) }

// UnderSchema returns a stored object as a read shows it after a change of its CRD, whose new schema res has.
func (o *Object) UnderSchema(res *catalog.KindVersion) *Object {
	original := cmp.Or(o.original, o)
	content, err := res.Conform(original.content, true)
	if err != nil {
		content = o.content // the next write reports the error
	}
	conformed := o.Variant(res, jsonmap.With(content, "metadata", o.Meta()))
	conformed.original = original
	return conformed
}

// ContentOrNil is like Content, but accepts a nil Object.
func (o *Object) ContentOrNil() map[string]any {
	if o == nil {
		return nil
	}
	return o.content
}

// Resource returns the version of the kind in which the object is.
func (o *Object) Resource() *catalog.KindVersion { return o.res }

// Key returns the object's namespace/name.
func (o *Object) Key() string { return o.key }

// AsObject wraps content as unstructured. For nil content it returns a nil interface, not an
// interface that holds a nil pointer.
func AsObject(content map[string]any) runtime.Object {
	if content == nil {
		return nil
	}
	return &unstructured.Unstructured{Object: content}
}

// RefOf returns the reference to the object with the given metadata.
func RefOf(res *catalog.KindVersion, meta map[string]any) engine.Ref {
	return engine.Ref{Kind: res.RefKind, Namespace: jsonmap.Text(meta, "namespace"), Name: jsonmap.Text(meta, "name")}
}

// HasFinalizers reports whether finalizers block the object's removal. For a namespace,
// spec.finalizers count too.
func (o *Object) HasFinalizers() bool {
	list, _ := o.Meta()["finalizers"].([]any)
	if o.res.GroupKind == builtin.NamespaceKind {
		more, _ := jsonmap.Child(o.content, "spec")["finalizers"].([]any)
		return len(list)+len(more) > 0
	}
	return len(list) > 0
}
