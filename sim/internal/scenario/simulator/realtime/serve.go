package realtime

import (
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

// Describe implements engine.Server.
func (a *ServerAPI) Describe(r *engine.Request) engine.RequestInfo {
	info := a.Memory.Describe(r)
	info.Name = a.aliasOf(engine.Ref{Kind: info.Kind, Namespace: info.Namespace, Name: info.Name}).Name
	return info
}

// JSON implements engine.Server.
func (a *ServerAPI) JSON(r *engine.Request) ([]byte, error) { return a.Memory.JSON(r) }

// transcoder reads the responses that a client has asked for in protobuf.
var transcoder = protobuf.Transcoder{Scheme: builtin.Scheme}

// Serve implements engine.Server: it forwards a request of a process. The client gets the encoding that it prefers,
// because protobuf does not carry the same object as JSON. Only the kinds that transcoder cannot read come in JSON.
func (a *ServerAPI) Serve(r *engine.Request) *engine.Response {
	header, info := maps.Clone(r.Header), a.Memory.Describe(r)
	if accept := header["Accept"]; accept != "" && (info.Kind == "" || !builtin.Scheme.IsGroupRegistered(a.Kinds[info.Kind].Group)) {
		header["Accept"] = strings.ReplaceAll(accept, runtime.ContentTypeProtobuf, jsonType)
	}
	path, stale := a.stalePath(r)
	resp, err := a.Plane.Do(a.ctx, r.Method, path, header, r.Body)
	if err != nil {
		a.Host.Fail(err)
		return &engine.Response{Refused: true}
	}
	out := &engine.Response{Status: resp.StatusCode, Header: map[string]string{}, Stale: stale}
	for _, name := range []string{"Content-Type", "Retry-After", "Warning"} {
		if value := resp.Header.Get(name); value != "" {
			out.Header[name] = value
		}
	}
	isProtobuf := strings.HasPrefix(out.Header["Content-Type"], runtime.ContentTypeProtobuf)
	if resp.StatusCode == http.StatusOK && (info.Verb == "watch" || strings.Contains(path, "watch=true")) {
		out.Watch = a.forward(info.Kind, resp.Body, isProtobuf)
		if isProtobuf {
			out.FromJSON = transcoder.FrameFromJSON
		}
		return out
	}
	defer resp.Body.Close()
	if out.Body, err = io.ReadAll(resp.Body); err != nil {
		return &engine.Response{Refused: true}
	}
	if out.Status < http.StatusBadRequest {
		a.awaitWrite(r.Method)
	}
	text := out.Body
	if converted := transcoder.ToJSON(text); isProtobuf && converted != nil {
		text, out.JSON, out.FromJSON = converted, func() []byte { return converted }, transcoder.FromJSON
	}
	var content map[string]any
	if info.Kind != "" && json.Unmarshal(text, &content) == nil {
		out.Version = seen{content: content}.Version()
	}
	if out.Status >= http.StatusBadRequest {
		out.Reason = fakekit.String(content, "reason")
	}
	if out.Status == http.StatusForbidden {
		out.Denial = a.denial(r, fakekit.String(content, "message"))
	}
	return out
}

// stalePath returns the path of a request. For a list that a lagging replica may answer, it asks for the state of an
// earlier revision.
func (a *ServerAPI) stalePath(r *engine.Request) (path string, stale bool) {
	address, err := url.Parse(r.Path)
	if r.Stale == 0 || err != nil {
		return r.Path, false
	}
	query, then := address.Query(), a.revisionAt(a.Clock.Elapsed()-r.Stale)
	if query.Get("resourceVersion") != "0" || query.Has("watch") || then == a.version {
		return r.Path, false
	}
	query.Set("resourceVersion", strconv.FormatUint(then, 10))
	query.Set("resourceVersionMatch", "Exact")
	query.Del("limit")
	address.RawQuery = query.Encode()
	return address.String(), true
}
