package engine

import (
	"cmp"
	"net/url"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// externalPoint returns the name (Point) under which traces and faults refer to a request to a host
// other than the API server.
func (r *request) externalPoint() Point {
	host := r.req.Host
	if callee := r.engine.cfg.Callee; callee != nil {
		host = cmp.Or(callee(r.req), host)
	}
	return Point{Process: r.process, Verb: VerbCall, Kind: host, Object: r.req.Asked(), Detail: r.req.Method}
}

// PodCallee returns the Point.Kind of a call to an application that is faked in a pod: "db@default/db-0:6379".
func PodCallee(application, address string) string { return application + "@" + address }

// CallsPod reports whether the point is a call to an application that is faked in a pod.
func (p Point) CallsPod() bool { return p.Verb == VerbCall && strings.Contains(p.Kind, "@") }

// Address returns the host of a call, without the name of the application.
func (p Point) Address() string { return p.Kind[strings.LastIndexByte(p.Kind, '@')+1:] }

// RestartCallee makes the containers of the pod that a call is for exit, and refuses the call. They are
// expected to run again after the given duration.
func (d *Decision) RestartCallee(lasts time.Duration) Outcome {
	r, ok := d.item.work.(*request)
	if restart := d.engine.cfg.RestartCallee; !ok || r.req.Host == "" || restart == nil || !restart(r.req) {
		return d.Run()
	}
	d.Applied(lasts)
	r.reply(protocol.Action{Kind: protocol.Fail, Error: protocol.Refused})
	return Outcome{Text: protocol.Refused}
}

// Asked returns the path without its query, or the SQL statement or Redis command that the path
// encodes.
func (r *Request) Asked() string {
	path, _, _ := strings.Cut(r.Path, "?")
	if !protocol.IsText(r.Method) {
		return path
	}
	text, err := url.PathUnescape(strings.TrimPrefix(path, "/"))
	if err != nil {
		return path
	}
	return text
}

// serveExternal passes the request to Config.Systems. Without one, the connection is refused.
func (r *request) serveExternal() *Response {
	e, req := r.engine, r.req
	resp := &Response{Refused: true}
	if e.cfg.Systems != nil {
		resp = e.cfg.Systems(req)
	}
	r.recordExchange(req.Body, resp.Body)
	return resp
}
