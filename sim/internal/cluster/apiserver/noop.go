package apiserver

import (
	"net/http"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// Controllers send the same update or patch in every reconcile. The server remembers the requests that
// changed nothing, and answers their repetitions with the stored object.

// A noOpKey holds everything that the outcome of a self-contained update or patch depends on. The user
// is absent, because every request is authorized before its handler runs.
type noOpKey struct {
	stored *Object              // the revision that the request addresses
	res    *catalog.KindVersion // a changed CRD yields another resource
	body   memo.Hash

	method, contentType, manager string
	path                         string // includes the subresource and the options
	taken                        string // the addresses and ports of other Services
}

// skipNoOps makes the handler of an update or a patch skip the requests that are known to change nothing.
func skipNoOps(handle handler) handler {
	return func(s *Server, to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
		stored := s.store(to.Res).Get(to.ref().Key())
		if stored == nil || q.DryRun() { // a dry run writes nothing even if it changes the object
			return handle(s, to, q, r)
		}
		key := s.noOpKey(stored, to, q, r)
		if warnings, known := s.noOps.Get(key); known && s.selfContained(key, to) {
			q.Warn(warnings)
			return to.respond(http.StatusOK, stored)
		}
		version := s.version
		response, err := handle(s, to, q, r)
		if err == nil && s.version == version && s.selfContained(key, to) {
			s.noOps.Put(key, q.Warnings)
		}
		return response, err
	}
}

func (s *Server) noOpKey(stored *Object, to *route, q *params.RequestOptions, r *engine.Request) noOpKey {
	return noOpKey{
		stored: stored, res: to.Res, body: memo.Text(r.Body),
		method: r.Method, contentType: apireply.MediaType(r.Header["Content-Type"]), manager: to.newWrite(q, r).Manager,
		path: r.Path, taken: strings.Join(s.allocated(stored.Resource(), stored.Ref()), " "),
	}
}

// selfContained reports whether a request that changes nothing depends only on its key, and has no
// effect such as a webhook call. The answer can change with any write, for example of a policy binding.
func (s *Server) selfContained(key noOpKey, to *route) bool {
	res, stored := key.res, key.stored
	mayConvert := to.View != nil || res.Converter.Name != "" ||
		res.Version != stored.Resource().Version || res.Version != s.catalog.Resources[res.Index].Version
	return !mayConvert && !to.access.ChecksContent(res) &&
		!s.admission.NeedsReview(res) && !s.admission.NoOpNeedsPlugins(stored, to.subresource)
}
