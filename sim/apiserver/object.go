package apiserver

import (
	"bytes"
	"fmt"
	"reflect"
	"strconv"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// An Object is one immutable state of one object. Its views are made on first
// use, so it is as little safe for concurrent use as the server.
type Object struct {
	res     *resource
	ref     engine.Ref
	key     string
	version uint64
	content map[string]any
	// original is the object as it was written, if its schema has changed since.
	original *Object

	wire      []byte
	item      []byte
	frameType string
	frame     []byte

	state *kind.State // what runs have in common; nil until it is needed
	typed runtime.Object

	// by made this state, and when; without a manager it was the server itself.
	writer  managerID
	written time.Time
}

var _ engine.Revision = (*Object)(nil)

// newObject takes content whose metadata names the object and may still be
// changed: it gets the resourceVersion.
func newObject(res *resource, content map[string]any, version uint64) *Object {
	meta := child(content, "metadata")
	meta["resourceVersion"] = strconv.FormatUint(version, 10)
	ref := engine.Ref{Kind: res.key, Namespace: text(meta, "namespace"), Name: text(meta, "name")}
	return &Object{res: res, ref: ref, key: ref.Key(), version: version, content: content}
}

// Ref names the object.
func (o *Object) Ref() engine.Ref { return o.ref }

// Version is the resourceVersion.
func (o *Object) Version() uint64 { return o.version }

// Content is the object as decoded JSON. It is shared: never modify it.
func (o *Object) Content() map[string]any { return o.content }

// JSON is the object as it goes over the wire, with sorted keys. It is shared:
// never modify it.
func (o *Object) JSON() []byte {
	if o.wire == nil {
		o.wire = kind.AppendJSON(make([]byte, 0, 1024), o.content)
	}
	return o.wire
}

// itemJSON is the object as a list holds it. Lists of built-in kinds leave the
// kind of their items out, and so do typed clients' caches that are filled by
// them.
func (o *Object) itemJSON() []byte {
	if o.res.custom {
		return o.JSON()
	}
	if o.item == nil {
		wire, prefix := o.JSON(), o.res.itemPrefix
		if bytes.HasPrefix(wire, prefix) {
			o.item = append(append(make([]byte, 0, len(wire)), '{'), wire[len(prefix):]...)
		} else {
			bare := with(o.content, "kind", nil)
			delete(bare, "apiVersion")
			o.item = kind.AppendJSON(nil, bare)
		}
	}
	return o.item
}

// GroupResource is what requests call its kind.
func (o *Object) GroupResource() schema.GroupResource { return o.res.gr }

// UID is metadata.uid.
func (o *Object) UID() string { return text(o.meta(), "uid") }

func (o *Object) meta() map[string]any { return child(o.content, "metadata") }

// State is the object without what is this run's own.
func (o *Object) State() *kind.State {
	if o.state == nil {
		o.state = o.res.Rules.State(o.content)
	}
	return o.state
}

// keep remembers the state that the content was made of.
func (o *Object) cacheState(state *kind.State) {
	if !state.TellsTime {
		o.state = state
	}
}

// at gives the same state with another resourceVersion: the last state of an
// object carries the version of the write that removed it.
func (o *Object) at(version uint64) *Object {
	meta := with(o.meta(), "resourceVersion", strconv.FormatUint(version, 10))
	return &Object{res: o.res, ref: o.ref, key: o.key, version: version,
		content: with(o.content, "metadata", meta), state: o.state}
}

// watchFrame is the object as a line of a watch.
func (o *Object) watchFrame(eventType string) []byte {
	if o.frameType != eventType {
		o.frameType, o.frame = eventType, jsonFrame(eventType, o.JSON())
	}
	return o.frame
}

// decode gives the typed view. What runs have in common is decoded once for all of
// them: views are shared and never modified. The error names the field that does
// not fit.
func (o *Object) decode() (runtime.Object, error) {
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
	view := reflect.New(reflect.TypeOf(common).Elem())
	view.Elem().Set(reflect.ValueOf(common).Elem())
	o.typed = view.Interface().(runtime.Object)
	accessor, has := o.typed.(metav1.ObjectMetaAccessor)
	if !has {
		return o.typed, nil // a table of another system, without metadata
	}
	return o.typed, o.setRunMetadata(accessor.GetObjectMeta())
}

// sign fills in the metadata that is this run's own.
func (o *Object) setRunMetadata(view metav1.Object) error {
	view.SetResourceVersion(text(o.meta(), "resourceVersion"))
	if created, err := time.Parse(time.RFC3339, text(o.meta(), "creationTimestamp")); err == nil {
		view.SetCreationTimestamp(metav1.Time{Time: created.Local()})
	}
	if o.meta()["managedFields"] == nil {
		return nil
	}
	var own metav1.PartialObjectMetadata
	content := map[string]any{"metadata": map[string]any{"managedFields": o.meta()["managedFields"]}}
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, &own)
	view.SetManagedFields(own.ManagedFields)
	return err
}

// As gives the typed view of a revision: As[corev1.Pod](r). It is decoded once
// per revision and shared: never modify it. It panics if the kind has another
// type, or if the object's content does not fit the type.
func As[T any](r engine.Revision) *T {
	o, ok := r.(*Object)
	if !ok {
		panic(fmt.Sprintf("apiserver.As: want a revision of this server (*apiserver.Object), found %T", r))
	}
	typed, err := o.decode()
	if err != nil {
		panic(fmt.Sprintf("apiserver.As: %s at resourceVersion %d: %v", o.ref, o.version, err))
	}
	view, ok := typed.(any).(*T)
	if !ok {
		panic(fmt.Sprintf("apiserver.As: %s is a %T, not a %s", o.ref, typed, reflect.TypeFor[*T]()))
	}
	return view
}

// custom are the Go types of kinds that are not built in, of all servers so far.
var customTypes sync.Map // of reflect.Type to schema.GroupVersionKind

// ToContent converts a typed object to content with apiVersion and kind set, for
// Create, Update and Load. It panics for an object that does not say its apiVersion
// and kind itself, if its type is neither a built-in one nor that of a server's
// resource.
func ToContent(obj runtime.Object) map[string]any {
	content, err := toContent(obj)
	if err != nil {
		panic("apiserver.ToContent: " + err.Error())
	}
	return content
}

func toContent(obj runtime.Object) (map[string]any, error) {
	gvk := obj.GetObjectKind().GroupVersionKind()
	if gvk.Empty() {
		known, err := kindOf(obj)
		if err != nil {
			return nil, fmt.Errorf("apiVersion and kind of %T are unknown; set them in the object: %w", obj, err)
		}
		gvk = known
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	if err != nil {
		return nil, fmt.Errorf("converting a %T: %w", obj, err)
	}
	content["apiVersion"], content["kind"] = gvk.GroupVersion().String(), gvk.Kind
	return content, nil
}

func kindOf(obj runtime.Object) (schema.GroupVersionKind, error) {
	if gvk, ok := customTypes.Load(reflect.TypeOf(obj)); ok {
		return gvk.(schema.GroupVersionKind), nil
	}
	known, _, err := builtin.Scheme.ObjectKinds(obj)
	if err != nil {
		return schema.GroupVersionKind{}, err
	}
	return known[0], nil
}
