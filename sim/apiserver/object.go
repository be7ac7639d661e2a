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
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
)

// An Object is one immutable revision of an object. Its encodings and typed view are computed on
// first use, so, like the server, it is not safe for concurrent use.
type Object struct {
	res     *resource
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

// newObject wraps content and sets its resourceVersion. The metadata must hold the object's name
// and must not be shared yet.
func newObject(res *resource, content map[string]any, version uint64) *Object {
	if res.gk == crdKind {
		frozen.Freeze(content)
	}
	meta := child(content, "metadata")
	meta["resourceVersion"] = strconv.FormatUint(version, 10)
	ref := engine.Ref{Kind: res.key, Namespace: text(meta, "namespace"), Name: text(meta, "name")}
	return &Object{res: res, ref: ref, key: ref.Key(), version: version, content: content}
}

// Ref returns the object's kind, namespace and name.
func (o *Object) Ref() engine.Ref { return o.ref }

// Version returns the resourceVersion.
func (o *Object) Version() uint64 { return o.version }

// Content returns the object as decoded JSON. It is shared and must not be modified.
func (o *Object) Content() map[string]any { return o.content }

// JSON returns the wire encoding, with sorted keys. It is shared and must not be modified.
func (o *Object) JSON() []byte {
	if o.wire == nil {
		o.wire = encodeJSON(withFieldSetTexts(o.content))
	}
	return o.wire
}

var encodeBuffers = sync.Pool{New: func() any { return new([]byte) }}

// encodeJSON allocates only the result, and none of the smaller buffers that appending would leave behind.
func encodeJSON(content map[string]any) []byte {
	buffer := encodeBuffers.Get().(*[]byte)
	defer encodeBuffers.Put(buffer)
	*buffer = kind.AppendJSON((*buffer)[:0], content)
	return bytes.Clone(*buffer)
}

// itemJSON returns the object as a list item. Items of built-in kinds omit apiVersion and kind, so
// the caches of typed clients that were filled from a list lack them too.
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

// GroupResource returns the group and resource of the object's kind.
func (o *Object) GroupResource() schema.GroupResource { return o.res.gr }

// UID returns metadata.uid.
func (o *Object) UID() string { return text(o.meta(), "uid") }

func (o *Object) meta() map[string]any { return child(o.content, "metadata") }

// State returns the object without its run-specific metadata.
func (o *Object) State() *kind.State {
	if o.state == nil {
		o.state = o.res.Rules.State(o.content)
	}
	return o.state
}

// cacheState stores the State that the content was built from, unless that has time placeholders.
func (o *Object) cacheState(state *kind.State) {
	if !state.TellsTime {
		o.state = state
	}
}

// at returns a copy with another resourceVersion. The last state of a deleted object carries the
// version of the write that removed it.
func (o *Object) at(version uint64) *Object {
	meta := with(o.meta(), "resourceVersion", strconv.FormatUint(version, 10))
	return &Object{res: o.res, ref: o.ref, key: o.key, version: version,
		content: with(o.content, "metadata", meta), state: o.state}
}

// watchFrame returns the object as a JSON watch event.
func (o *Object) watchFrame(eventType string) []byte {
	if o.frameType != eventType {
		o.frameType, o.frame = eventType, jsonFrame(eventType, o.JSON())
	}
	return o.frame
}

// decode returns the object decoded into its Go type. The part that runs have in common is decoded
// once for all of them, so the results share data and must not be modified. An error names the
// field that does not fit the type.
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
	view.SetResourceVersion(text(o.meta(), "resourceVersion"))
	if created, err := time.Parse(time.RFC3339, text(o.meta(), "creationTimestamp")); err == nil {
		view.SetCreationTimestamp(metav1.Time{Time: created.Local()})
	}
	entries, _ := o.meta()["managedFields"].([]any)
	if entries == nil {
		return nil
	}
	managed, err := decodeManagedEntries(entries)
	view.SetManagedFields(managed)
	return err
}

// As returns an object revision decoded into its Go type, as in As[corev1.Pod](r). The result is
// decoded once per revision and shared, so it must not be modified. As panics if the kind has
// another Go type or the content does not fit the type.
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

// customTypes records the Go types of the custom kinds of all servers created so far.
var customTypes sync.Map // reflect.Type -> schema.GroupVersionKind

// ToContent converts a typed object to content for Create, Update and Load, with apiVersion and
// kind set. It panics if the object's TypeMeta is empty and its type is neither built in nor that
// of a server's resource.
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
	content, err := jsonconv.ToContent(obj)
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
