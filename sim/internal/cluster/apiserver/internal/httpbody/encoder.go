// Package httpbody decodes the bodies of requests, and encodes objects, lists and watch events as JSON, YAML, protobuf
// or a Table.
package httpbody

import (
	"net/http"
	"net/url"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A ResponseEncoder encodes the responses to one request, in the format that the client has asked for.
type ResponseEncoder struct {
	as          *catalog.KindVersion // the version of the kind that the client sees
	format      *responseFormat
	include     metav1.IncludeObjectPolicy // how much of each object the rows of a Table response include
	sentColumns bool                       // a Table response has already included the column definitions
}

// JSONEncoder returns an encoder of plain JSON.
func JSONEncoder(as *catalog.KindVersion) ResponseEncoder {
	return ResponseEncoder{as: as, format: jsonFormat}
}

// Negotiate chooses the format from a request's Accept header and query. With inOrder it takes the first format that the
// kind supports. Otherwise it chooses protobuf only if the client accepts nothing else.
func Negotiate(at catalog.Endpoint, accept string, options url.Values, inOrder bool) (e ResponseEncoder, err error) {
	e.as = at.Shown
	if e.format, err = negotiateFormat(at.Res, accept, inOrder); err != nil || e.format != tableFormat {
		return e, err
	}
	e.include = metav1.IncludeObjectPolicy(options.Get("includeObject"))
	if errs := validation.ValidateTableOptions(&metav1.TableOptions{IncludeObject: e.include}); len(errs) > 0 {
		return e, apireply.BadRequest("Unable to convert to Table as requested: %v", errs.ToAggregate())
	}
	return e, nil
}

// EncodeObject returns a response with one object.
func (to *ResponseEncoder) EncodeObject(status int, o *objectstore.Object) (*engine.Response, error) {
	return to.render(&engine.Response{Status: status, Version: o.Version()}, func(f *responseFormat) ([]byte, error) { return f.object(to, o) })
}

// EncodeList returns a response with a list.
func (to *ResponseEncoder) EncodeList(p ListPage) (*engine.Response, error) {
	return to.render(&engine.Response{Status: http.StatusOK, Version: p.Version, Stale: p.Stale}, func(f *responseFormat) ([]byte, error) { return f.list(to, p) })
}

// render adds the body to a response.
func (to *ResponseEncoder) render(r *engine.Response, body func(*responseFormat) ([]byte, error)) (_ *engine.Response, err error) {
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

// CheckStream returns a 406 if the format does not support watches.
func (to *ResponseEncoder) CheckStream() error {
	if to.format.frame == nil {
		return notAcceptable()
	}
	return nil
}

// Stream returns the response that opens a watch.
func (to *ResponseEncoder) Stream(w engine.Watch) *engine.Response {
	response := &engine.Response{Status: http.StatusOK, Header: to.format.header, Watch: w}
	if to.format.json != nil {
		response.Header, response.FromJSON = protobufStreamHeader, transcoder.FrameFromJSON
	}
	return response
}

// JSONCounterpart returns the encoder of the same responses in JSON, or nil unless the format is protobuf.
func (to *ResponseEncoder) JSONCounterpart() *ResponseEncoder {
	if to.format.json == nil {
		return nil
	}
	return &ResponseEncoder{as: to.as, format: to.format.json}
}

// EventFrame encodes one watch event.
func (to *ResponseEncoder) EventFrame(eventType string, o *objectstore.Object) []byte {
	if to.format == jsonFormat {
		return o.WatchFrame(eventType)
	}
	object, err := to.format.object(to, o)
	if err != nil {
		return to.ErrorFrame(err)
	}
	return to.format.frame(eventType, object)
}

// ErrorFrame encodes the ERROR event that ends a failed watch.
func (to *ResponseEncoder) ErrorFrame(err error) []byte {
	status := kind.Marshal(apireply.StatusOf(err))
	if to.format.json != nil {
		status = transcoder.FromJSON(status)
	}
	return to.format.frame(engine.Error, status)
}
