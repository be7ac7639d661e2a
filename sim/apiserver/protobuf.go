package apiserver

import (
	"encoding/binary"
	"maps"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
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

// newProtobufFormat returns the protobuf counterpart of a JSON format. The function "message" encodes
// an object without its envelope, and the function "as" returns the kind that the envelope names.
func newProtobufFormat(json *responseFormat, as func(*route) schema.GroupVersionKind, message func(*Object) ([]byte, error)) *responseFormat {
	return &responseFormat{
		header: protobufHeader, frame: protobuf.Frame, json: json,
		list: func(to *route, p page) ([]byte, error) { return protobufList(as(to), p, message) },
		object: func(to *route, o *Object) ([]byte, error) {
			raw, err := message(o)
			return protobuf.Envelop(as(to), raw), err
		},
	}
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
	meta, err := protobuf.Marshal(typed.(metav1.ObjectMetaAccessor).GetObjectMeta())
	if err != nil {
		return nil, err
	}
	rest, err := afterMetadata.Get(o.State().ID, func() ([]byte, error) {
		withoutMeta := shallowCopy(typed)
		*withoutMeta.(metav1.ObjectMetaAccessor).GetObjectMeta().(*metav1.ObjectMeta) = metav1.ObjectMeta{}
		// Encoding a Quantity modifies it, and concurrent runs share the typed object.
		whole, err := protobuf.Marshal(withoutMeta.DeepCopyObject())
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
	return protobuf.Marshal(partial)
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
	return protobuf.Envelop(gvk, list), nil
}

// transcoder converts what is no stored object. It is much slower than Object.message.
var transcoder = protobuf.Transcoder{Scheme: builtin.Scheme}

// transcodeResponse converts a JSON response that holds no stored object to protobuf: a Status, a
// Scale or a TokenRequest. It leaves other responses unchanged, such as a container's log.
func transcodeResponse(r *engine.Response) {
	if r.Header["Content-Type"] != runtime.ContentTypeJSON {
		return
	}
	text := r.Body
	if body := transcoder.FromJSON(text); body != nil {
		r.Header = maps.Clone(r.Header) // the header map is shared
		r.Header["Content-Type"] = runtime.ContentTypeProtobuf
		r.Body, r.JSON, r.FromJSON = body, func() []byte { return text }, transcoder.FromJSON
	}
}
