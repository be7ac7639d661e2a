package apiserver

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion/scheme"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

func inProtobuf(gvk schema.GroupVersionKind, typed runtime.Object) ([]byte, error) {
	typed = typed.DeepCopyObject()
	typed.GetObjectKind().SetGroupVersionKind(gvk)
	var body bytes.Buffer
	if err := protobuf.NewSerializer(builtin.Scheme, builtin.Scheme).Encode(typed, &body); err != nil {
		return nil, fmt.Errorf("encoding a %s as protobuf: %w", gvk.Kind, err)
	}
	return body.Bytes(), nil
}

// newProtobufFormat returns a protobuf response format. The function "typed" converts an object to
// its Go type, and the function "as" returns the kind to encode it as.
func newProtobufFormat(as func(*route) schema.GroupVersionKind, typed func(*Object) (runtime.Object, error)) *responseFormat {
	return &responseFormat{
		header: map[string]string{"Content-Type": runtime.ContentTypeProtobuf}, frame: protobufFrame, binary: true,
		list: func(to *route, p page) ([]byte, error) { return protobufList(as(to), p, typed) },
		object: func(to *route, o *Object) ([]byte, error) {
			object, err := typed(o)
			if err != nil {
				return nil, err
			}
			return inProtobuf(as(to), object)
		},
	}
}

var partialKind = metav1.SchemeGroupVersion.WithKind("PartialObjectMetadata")

func (o *Object) partial() (runtime.Object, error) {
	return kind.Typed(map[string]any{"metadata": o.meta()}, func() runtime.Object { return &metav1.PartialObjectMetadata{} })
}

func protobufList(gvk schema.GroupVersionKind, p page, typed func(*Object) (runtime.Object, error)) ([]byte, error) {
	kinds := builtin.Scheme
	if gvk == partialKind {
		kinds = scheme.Scheme
	}
	gvk.Kind += "List"
	list, err := kinds.New(gvk)
	if err != nil {
		return nil, err
	}
	items := make([]runtime.Object, len(p.objects))
	for i, o := range p.objects {
		if items[i], err = typed(o); err != nil {
			return nil, err
		}
	}
	if err := meta.SetList(list, items); err != nil {
		return nil, err
	}
	about := list.(metav1.ListInterface)
	about.SetResourceVersion(strconv.FormatUint(p.version, 10))
	about.SetContinue(p.next)
	return inProtobuf(gvk, list)
}

// protobufFrame encodes a length-prefixed watch event, for clients that accept only protobuf.
func protobufFrame(eventType string, object []byte) []byte {
	event, err := (&metav1.WatchEvent{Type: eventType, Object: runtime.RawExtension{Raw: object}}).Marshal()
	if err != nil {
		return nil // without a frame, the client only sees the watch end
	}
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(event))), event...)
}
