package apiserver

import (
	"encoding/binary"
	"fmt"
	"maps"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"
	metainternal "k8s.io/apimachinery/pkg/apis/meta/internalversion/scheme"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/recent"
)

// Protobuf does not carry the same object as JSON. It has no field for the kind and apiVersion of an
// embedded object, such as a StatefulSet's claim template, and it cannot tell an empty list from none.

// Every Kubernetes object and list has its metadata in the first field, and a list has its items in the second.
const (
	metadataField protowire.Number = 1
	itemsField    protowire.Number = 2
)

var (
	protobufHeader       = map[string]string{"Content-Type": runtime.ContentTypeProtobuf}
	protobufStreamHeader = map[string]string{"Content-Type": runtime.ContentTypeProtobuf + ";stream=watch"}
	partialKind          = metav1.SchemeGroupVersion.WithKind("PartialObjectMetadata")
)

// A marshaler is a Go type with a generated protobuf encoding.
type marshaler interface{ Marshal() ([]byte, error) }

func marshalMessage(object runtime.Object) ([]byte, error) {
	m, ok := object.(marshaler)
	if !ok {
		return nil, fmt.Errorf("%T has no protobuf encoding", object)
	}
	return m.Marshal()
}

// newProtobufFormat returns the protobuf counterpart of a JSON format. The function "message" encodes
// an object without its envelope, and the function "as" returns the kind that the envelope names.
func newProtobufFormat(json *responseFormat, as func(*route) schema.GroupVersionKind, message func(*Object) ([]byte, error)) *responseFormat {
	return &responseFormat{
		header: protobufHeader, frame: protobufFrame, json: json,
		list: func(to *route, p page) ([]byte, error) { return protobufList(as(to), p, message) },
		object: func(to *route, o *Object) ([]byte, error) {
			raw, err := message(o)
			return envelop(as(to), raw), err
		},
	}
}

// envelop wraps a message in the envelope that names its kind.
func envelop(gvk schema.GroupVersionKind, message []byte) []byte {
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: gvk.GroupVersion().String(), Kind: gvk.Kind}, Raw: message}
	body := make([]byte, len(protobufMagic)+envelope.Size())
	_, _ = envelope.MarshalTo(body[copy(body, protobufMagic):]) // strings and bytes can always be encoded
	return body
}

func appendField(to []byte, field protowire.Number, message []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(to, field, protowire.BytesType), message)
}

// afterMetadata caches the encoding of all fields of a state other than its metadata, across all runs
// of the process. The metadata holds everything in which the runs differ.
var afterMetadata recent.Memo[recent.Hash, []byte]

// message returns the object in protobuf, without an envelope. It is shared and must not be modified.
func (o *Object) message() ([]byte, error) {
	if o.binary != nil {
		return o.binary, nil
	}
	typed, err := o.decode()
	if err != nil {
		return nil, err
	}
	meta, err := typed.(metav1.ObjectMetaAccessor).GetObjectMeta().(marshaler).Marshal()
	if err != nil {
		return nil, err
	}
	rest, err := afterMetadata.Get(o.State().ID, func() ([]byte, error) {
		// Encoding a Quantity modifies it, and concurrent runs share the typed object.
		whole, err := marshalMessage(typed.DeepCopyObject())
		if err != nil {
			return nil, err
		}
		_, _, size := protowire.ConsumeField(whole)
		return whole[size:], nil
	})
	if err != nil {
		return nil, err
	}
	o.binary = append(appendField(make([]byte, 0, len(meta)+len(rest)+binary.MaxVarintLen32+1), metadataField, meta), rest...)
	return o.binary, nil
}

// metadataMessage is like message, for the object as PartialObjectMetadata.
func (o *Object) metadataMessage() ([]byte, error) {
	partial, err := kind.Typed(map[string]any{"metadata": o.meta()}, func() runtime.Object { return &metav1.PartialObjectMetadata{} })
	if err != nil {
		return nil, err
	}
	return marshalMessage(partial)
}

func protobufList(gvk schema.GroupVersionKind, p page, message func(*Object) ([]byte, error)) ([]byte, error) {
	about := metav1.ListMeta{ResourceVersion: strconv.FormatUint(p.version, 10), Continue: p.next}
	if p.remaining > 0 {
		about.RemainingItemCount = new(int64(p.remaining))
	}
	meta, err := about.Marshal()
	if err != nil {
		return nil, err
	}
	list := appendField(nil, metadataField, meta)
	for _, o := range p.objects {
		item, err := message(o)
		if err != nil {
			return nil, err
		}
		list = appendField(list, itemsField, item)
	}
	gvk.Kind += "List"
	return envelop(gvk, list), nil
}

// protobufFrame encodes a length-prefixed watch event.
func protobufFrame(eventType string, object []byte) []byte {
	event := metav1.WatchEvent{Type: eventType, Object: runtime.RawExtension{Raw: object}}
	size := event.Size()
	frame := binary.BigEndian.AppendUint32(make([]byte, 0, 4+size), uint32(size))[:4+size]
	_, _ = event.MarshalTo(frame[4:]) // strings and bytes can always be encoded
	return frame
}

// transcode converts a built-in object, a list or a Status from JSON to protobuf. It returns nil for
// any other text. It is much slower than Object.message.
func transcode(text []byte) []byte {
	var about metav1.TypeMeta
	if utiljson.Unmarshal(text, &about) != nil {
		return nil
	}
	gvk, kinds := about.GroupVersionKind(), builtin.Scheme
	if gvk.Group == metav1.GroupName {
		kinds = metainternal.Scheme
	}
	object, err := kinds.New(gvk)
	if err != nil || utiljson.Unmarshal(text, object) != nil {
		return nil
	}
	message, err := marshalMessage(object)
	if err != nil {
		return nil
	}
	return envelop(gvk, message)
}

// transcodeFrame is transcode for a watch event.
func transcodeFrame(text []byte) []byte {
	var event metav1.WatchEvent
	if utiljson.Unmarshal(text, &event) != nil {
		return nil
	}
	return protobufFrame(event.Type, transcode(event.Object.Raw))
}

// transcodeResponse converts a JSON response that holds no stored object to protobuf: a Status, a
// Scale or a TokenRequest. It leaves other responses unchanged, such as a container's log.
func transcodeResponse(r *engine.Response) {
	if r.Header["Content-Type"] != runtime.ContentTypeJSON {
		return
	}
	text := r.Body
	if body := transcode(text); body != nil {
		r.Header = maps.Clone(r.Header) // the header map is shared
		r.Header["Content-Type"] = runtime.ContentTypeProtobuf
		r.Body, r.JSON, r.FromJSON = body, func() []byte { return text }, transcode
	}
}
