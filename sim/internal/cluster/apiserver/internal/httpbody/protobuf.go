package httpbody

import (
	"maps"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

var (
	protobufHeader       = map[string]string{"Content-Type": runtime.ContentTypeProtobuf}
	protobufStreamHeader = map[string]string{"Content-Type": runtime.ContentTypeProtobuf + ";stream=watch"}
	partialKind          = metav1.SchemeGroupVersion.WithKind("PartialObjectMetadata")
)

// newProtobufFormat returns the protobuf counterpart of a JSON format. The function "message" encodes
// an object without its envelope, and the function "as" returns the kind that the envelope names.
func newProtobufFormat(json *responseFormat, as func(*ResponseEncoder) schema.GroupVersionKind, message func(*objectstore.Object) ([]byte, error)) *responseFormat {
	return &responseFormat{
		header: protobufHeader, frame: protobuf.Frame, json: json,
		list: func(to *ResponseEncoder, p ListPage) ([]byte, error) { return protobufList(as(to), p, message) },
		object: func(to *ResponseEncoder, o *objectstore.Object) ([]byte, error) {
			raw, err := message(o)
			return protobuf.Envelop(as(to), raw), err
		},
	}
}

func protobufList(gvk schema.GroupVersionKind, p ListPage, message func(*objectstore.Object) ([]byte, error)) ([]byte, error) {
	about := metav1.ListMeta{ResourceVersion: strconv.FormatUint(p.Version, 10), Continue: p.Next}
	if p.Remaining > 0 {
		about.RemainingItemCount = new(int64(p.Remaining))
	}
	meta, err := about.Marshal()
	if err != nil {
		return nil, err
	}
	list := objectstore.AppendField(nil, objectstore.MetadataField, meta)
	for _, o := range p.Objects {
		item, err := message(o)
		if err != nil {
			return nil, err
		}
		list = objectstore.AppendField(list, objectstore.ItemsField, item)
	}
	gvk.Kind += "List"
	return protobuf.Envelop(gvk, list), nil
}

// transcoder converts what is no stored object. It is much slower than Object.Protobuf.
var transcoder = protobuf.Transcoder{Scheme: builtin.Scheme}

// TranscodeResponse converts a JSON response that holds no stored object to protobuf: a Status, a
// Scale or a TokenRequest. It leaves other responses unchanged, such as a container's log.
func TranscodeResponse(r *engine.Response) {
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
