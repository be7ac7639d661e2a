package httpbody

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// A responseFormat is an encoding that a client can request with the Accept header.
type responseFormat struct {
	header map[string]string
	object func(*ResponseEncoder, *objectstore.Object) ([]byte, error)
	list   func(*ResponseEncoder, ListPage) ([]byte, error)
	// frame wraps an encoded object in a watch event. It is nil if the format does not support
	// watches.
	frame func(eventType string, object []byte) []byte
	// json is the JSON counterpart of a protobuf format. It is nil for other formats.
	json *responseFormat
}

var (
	jsonFormat = &responseFormat{
		header: apireply.JSONHeader, frame: objectstore.JSONFrame,
		object: func(_ *ResponseEncoder, o *objectstore.Object) ([]byte, error) { return o.JSON(), nil },
		list: func(to *ResponseEncoder, p ListPage) ([]byte, error) {
			return p.encode(to.as.Kind, to.as.APIVersion, (*objectstore.Object).ItemJSON), nil
		},
	}
	metadataJSONFormat = &responseFormat{
		header: apireply.JSONHeader, frame: objectstore.JSONFrame,
		object: func(_ *ResponseEncoder, o *objectstore.Object) ([]byte, error) { return o.MetadataJSON(), nil },
		list: func(_ *ResponseEncoder, p ListPage) ([]byte, error) {
			return p.encode("PartialObjectMetadata", "meta.k8s.io/v1", (*objectstore.Object).MetadataJSON), nil
		},
	}
	tableFormat = &responseFormat{
		header: apireply.JSONHeader, frame: objectstore.JSONFrame,
		object: func(to *ResponseEncoder, o *objectstore.Object) ([]byte, error) {
			return to.table(ListPage{Objects: []*objectstore.Object{o}, Version: o.Version()})
		},
		list: (*ResponseEncoder).table,
	}
	yamlFormat = &responseFormat{
		header: map[string]string{"Content-Type": runtime.ContentTypeYAML},
		object: func(_ *ResponseEncoder, o *objectstore.Object) ([]byte, error) { return yaml.JSONToYAML(o.JSON()) },
		list: func(to *ResponseEncoder, p ListPage) ([]byte, error) {
			return yaml.JSONToYAML(p.encode(to.as.Kind, to.as.APIVersion, (*objectstore.Object).ItemJSON))
		},
	}
	// protobufFormat is available for built-in kinds only.
	protobufFormat         = newProtobufFormat(jsonFormat, func(to *ResponseEncoder) schema.GroupVersionKind { return to.as.GVK() }, (*objectstore.Object).Protobuf)
	metadataProtobufFormat = newProtobufFormat(metadataJSONFormat, func(*ResponseEncoder) schema.GroupVersionKind { return partialKind }, (*objectstore.Object).MetadataProtobuf)
)

// jsonFormats maps the "as" parameter of a JSON media type to its format.
var jsonFormats = map[string]*responseFormat{"": jsonFormat, "PartialObjectMetadata": metadataJSONFormat, "PartialObjectMetadataList": metadataJSONFormat, "Table": tableFormat}

// negotiateFormat chooses a format from the Accept header. With inOrder it takes the first that the
// kind supports. Otherwise it chooses protobuf only if the client accepts nothing else.
func negotiateFormat(res *catalog.KindVersion, accept string, inOrder bool) (*responseFormat, error) {
	if accept == "" || accept == "application/json, */*" || accept == runtime.ContentTypeJSON {
		return jsonFormat, nil
	}
	var protobuf *responseFormat
	for clause := range strings.SplitSeq(accept, ",") {
		as := apireply.MediaParameter(clause, "as")
		switch apireply.MediaType(clause) {
		case runtime.ContentTypeJSON, "application/*", "*/*":
			if f := jsonFormats[as]; f != nil && (protobuf != metadataProtobufFormat || f == metadataJSONFormat) {
				return f, nil
			}
		case runtime.ContentTypeYAML:
			if as == "" {
				return yamlFormat, nil
			}
		case runtime.ContentTypeProtobuf:
			if jsonFormats[as] == metadataJSONFormat {
				protobuf = cmp.Or(protobuf, metadataProtobufFormat)
			} else if as == "" && res.HasProtobuf {
				protobuf = cmp.Or(protobuf, protobufFormat)
			}
			if inOrder && protobuf != nil {
				return protobuf, nil
			}
		}
	}
	if protobuf != nil {
		return protobuf, nil
	}
	return nil, notAcceptable()
}

// PrefersProtobuf reports whether protobuf comes first among the media types that ask for no conversion,
// such as a Table. These decide the encoding of a Status.
func PrefersProtobuf(accept string) bool {
	for clause := range strings.SplitSeq(accept, ",") {
		if apireply.MediaParameter(clause, "as") == "" {
			return apireply.MediaType(clause) == runtime.ContentTypeProtobuf
		}
	}
	return false
}

func notAcceptable() error {
	return negotiation.NewNotAcceptableError([]string{runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeProtobuf})
}
