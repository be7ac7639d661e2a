package engine

import (
	"net/url"
	"strings"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// externalPoint returns the name (Point) under which traces and faults refer to a request to a host
// other than the API server.
func (r *request) externalPoint() Point {
	return Point{Process: r.process, Verb: VerbCall, Kind: r.req.Host, Object: r.req.Asked(), Detail: r.req.Method}
}

// Asked returns the path without its query, or the SQL statement or Redis command that the path
// encodes.
func (r *Request) Asked() string {
	path, _, _ := strings.Cut(r.Path, "?")
	if !lockstep.IsText(r.Method) {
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
