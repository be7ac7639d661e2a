package apiserver

import (
	"cmp"
	"net/http"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// A responseFormat is an encoding that a client can request with the Accept header.
type responseFormat struct {
	header map[string]string
	object func(*route, *Object) ([]byte, error)
	list   func(*route, page) ([]byte, error)
	// frame wraps an encoded object in a watch event. It is nil if the format does not support
	// watches.
	frame func(eventType string, object []byte) []byte
	// json is the JSON counterpart of a protobuf format. It is nil for other formats.
	json *responseFormat
}

// jsonHeader is the header of most responses. It is shared and must not be modified.
var jsonHeader = map[string]string{"Content-Type": runtime.ContentTypeJSON}

var (
	jsonFormat = &responseFormat{
		header: jsonHeader, frame: jsonFrame,
		object: func(_ *route, o *Object) ([]byte, error) { return o.JSON(), nil },
		list: func(to *route, p page) ([]byte, error) {
			return p.encode(to.as.Kind, to.as.apiVersion, (*Object).itemJSON), nil
		},
	}
	metadataJSONFormat = &responseFormat{
		header: jsonHeader, frame: jsonFrame,
		object: func(_ *route, o *Object) ([]byte, error) { return o.metadataJSON(), nil },
		list: func(_ *route, p page) ([]byte, error) {
			return p.encode("PartialObjectMetadata", "meta.k8s.io/v1", (*Object).metadataJSON), nil
		},
	}
	tableFormat = &responseFormat{
		header: jsonHeader, frame: jsonFrame,
		object: func(to *route, o *Object) ([]byte, error) {
			return to.table(page{objects: []*Object{o}, version: o.version})
		},
		list: (*route).table,
	}
	yamlFormat = &responseFormat{
		header: map[string]string{"Content-Type": runtime.ContentTypeYAML},
		object: func(_ *route, o *Object) ([]byte, error) { return yaml.JSONToYAML(o.JSON()) },
		list: func(to *route, p page) ([]byte, error) {
			return yaml.JSONToYAML(p.encode(to.as.Kind, to.as.apiVersion, (*Object).itemJSON))
		},
	}
	// protobufFormat is available for built-in kinds only.
	protobufFormat         = newProtobufFormat(jsonFormat, func(to *route) schema.GroupVersionKind { return to.as.GVK() }, (*Object).message)
	metadataProtobufFormat = newProtobufFormat(metadataJSONFormat, func(*route) schema.GroupVersionKind { return partialKind }, (*Object).metadataMessage)
)

// negotiate chooses the format of the response. inOrder is Options.Protobuf.
func (to *route) negotiate(accept string, inOrder bool) (err error) {
	if to.format, err = negotiateFormat(to.res, accept, inOrder); err != nil || to.format != tableFormat {
		return err
	}
	to.include = metav1.IncludeObjectPolicy(to.options.Get("includeObject"))
	if errs := validation.ValidateTableOptions(&metav1.TableOptions{IncludeObject: to.include}); len(errs) > 0 {
		return badRequest("Unable to convert to Table as requested: %v", errs.ToAggregate())
	}
	return nil
}

// jsonFormats maps the "as" parameter of a JSON media type to its format.
var jsonFormats = map[string]*responseFormat{"": jsonFormat, "PartialObjectMetadata": metadataJSONFormat, "PartialObjectMetadataList": metadataJSONFormat, "Table": tableFormat}

// negotiateFormat chooses a format from the Accept header. With inOrder it takes the first that the
// kind supports. Otherwise it chooses protobuf only if the client accepts nothing else.
func negotiateFormat(res *resource, accept string, inOrder bool) (*responseFormat, error) {
	if accept == "" || accept == "application/json, */*" || accept == runtime.ContentTypeJSON {
		return jsonFormat, nil
	}
	var protobuf *responseFormat
	for clause := range strings.SplitSeq(accept, ",") {
		as := parameter(clause, "as")
		switch mediaType(clause) {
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
			} else if as == "" && res.hasProtobuf {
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

// prefersProtobuf reports whether protobuf comes first among the media types that ask for no conversion,
// such as a Table. These decide the encoding of a Status.
func prefersProtobuf(accept string) bool {
	for clause := range strings.SplitSeq(accept, ",") {
		if parameter(clause, "as") == "" {
			return mediaType(clause) == runtime.ContentTypeProtobuf
		}
	}
	return false
}

func parameter(clause, name string) string {
	for p := range strings.SplitSeq(clause, ";") {
		if key, value, _ := strings.Cut(strings.TrimSpace(p), "="); key == name {
			return value
		}
	}
	return ""
}

func notAcceptable() error {
	return negotiation.NewNotAcceptableError([]string{runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeProtobuf})
}

// show returns an object in the API version that the client requested.
func (to *route) show(o *Object) (*Object, error) {
	if to.view != nil {
		return to.toServedVersion(o)
	}
	return to.server.inVersion(to.res, o)
}

func (to *route) respond(status int, stored *Object) (*engine.Response, error) {
	if to.server.waits.isAllowed {
		to.respondAgain = func() (*engine.Response, error) { return to.respond(status, stored) }
	}
	o, err := to.show(stored)
	if err != nil {
		return nil, err
	}
	return to.render(&engine.Response{Status: status, Version: o.version}, func(f *responseFormat) ([]byte, error) { return f.object(to, o) })
}

func (to *route) respondList(p page) (_ *engine.Response, err error) {
	if to.server.waits.isAllowed {
		stored := p
		to.respondAgain = func() (*engine.Response, error) { return to.respondList(stored) }
	}
	objects := p.objects
	if to.view != nil || to.res.custom {
		objects = make([]*Object, len(objects))
		for i, o := range p.objects {
			if objects[i], err = to.show(o); err != nil {
				return nil, err
			}
		}
	}
	p.objects = objects
	return to.render(&engine.Response{Status: http.StatusOK, Version: p.version, Stale: p.stale}, func(f *responseFormat) ([]byte, error) { return f.list(to, p) })
}

// render adds the body to a response, in the format that the client requested.
func (to *route) render(r *engine.Response, body func(*responseFormat) ([]byte, error)) (_ *engine.Response, err error) {
	r.Header = to.format.header
	if json := to.format.json; json != nil {
		r.FromJSON = transcoder.FromJSON
		r.JSON = func() []byte {
			text, _ := body(json) // content can always be encoded as JSON
			return text
		}
	}
	r.Body, err = body(to.format)
	return r, err
}

// eventFrame encodes one watch event in the API version that the client requested.
func (to *route) eventFrame(f *responseFormat, eventType string, o *Object) []byte {
	defer to.server.waits.allow()()
	o, err := to.show(o)
	if err != nil {
		return f.errorFrame(err)
	}
	if f == jsonFormat {
		return o.watchFrame(eventType)
	}
	object, err := f.object(to, o)
	if err != nil {
		return f.errorFrame(err)
	}
	return f.frame(eventType, object)
}

// errorFrame encodes the ERROR event that ends a failed watch.
func (f *responseFormat) errorFrame(err error) []byte {
	status := kind.Marshal(statusOf(err))
	if f.json != nil {
		status = transcoder.FromJSON(status)
	}
	return f.frame(engine.Error, status)
}

func jsonFrame(eventType string, object []byte) []byte {
	frame := make([]byte, 0, len(object)+len(eventType)+len(`{"type":"","object":}`+"\n"))
	frame = append(append(frame, `{"type":"`...), eventType...)
	frame = append(append(frame, `","object":`...), object...)
	return append(frame, "}\n"...)
}

const metadataPrefix = `{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadata","metadata":`

// metadataJSON encodes the object as PartialObjectMetadata.
func (o *Object) metadataJSON() []byte {
	b := append(make([]byte, 0, 512), metadataPrefix...)
	return append(kind.AppendJSON(b, o.meta()), '}')
}
