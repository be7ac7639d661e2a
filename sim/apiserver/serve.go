package apiserver

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Serve implements engine.Server. It reports failures as a Status and does not panic on them. The
// response's Header and Body are shared and must not be modified.
func (s *Server) Serve(r *engine.Request) *engine.Response {
	sender, err := s.senderOf(r)
	if err != nil {
		return errorResponse(err)
	}
	s.sender = sender
	defer func() { s.sender = nil }() // later direct Go calls must not inherit this request's user
	to := s.route(r)
	to.access = s.newAccess(to, r)
	response, err := s.serve(to, r)
	if err != nil {
		response = errorResponse(err)
	}
	if s.protobuf && to.res != nil && to.res.hasProtobuf && response.Watch == nil && prefersProtobuf(r.Header["Accept"]) {
		transcodeResponse(response)
	}
	if to.access != nil {
		response.Denial = to.access.denial
	}
	return response
}

func (s *Server) serve(to *route, r *engine.Request) (*engine.Response, error) {
	if err := to.access.checkRequest(); err != nil {
		return nil, err
	}
	if s.aggregate == nil {
		return s.serveLocal(to, r)
	}
	local := func() *engine.Response {
		response, err := s.serveLocal(to, r)
		if err != nil {
			return errorResponse(err)
		}
		return response
	}
	return s.aggregate(r, s.sender, local), nil
}

// serveLocal serves an authorized request that belongs to no aggregated server.
func (s *Server) serveLocal(to *route, r *engine.Request) (*engine.Response, error) {
	if to.res == nil {
		return s.serveOther(to, r)
	}
	if !to.res.hasSubresource(to.subresource) {
		return nil, to.res.noSuchSubresource(to.name)
	}
	if len(r.Body) > maxBody {
		return nil, apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("limit is %d", maxBody))
	}
	handle := handlerOf(to, r.Method)
	if handle == nil && !to.res.custom {
		return nil, genericError(http.StatusMethodNotAllowed)
	}
	if handle == nil {
		return nil, apierrors.NewMethodNotSupported(to.res.gr, strings.ToLower(r.Method))
	}
	q, err := parseQuery(to.options)
	if err != nil {
		return nil, err
	}
	if err := q.checkWrite(r); err != nil {
		return nil, err
	}
	if err := to.negotiate(r.Header["Accept"], s.protobuf); err != nil {
		return nil, err
	}
	if s.bare != nil {
		q.warn(s.deprecationWarnings(to.endpoint))
		if q.write.FieldValidation == "" && to.res.gk != crdKind { // decoding each CRD once more would slow the start of every suite
			q.write.FieldValidation = metav1.FieldValidationWarn
		}
	}
	response, err := s.handleOrResume(handle, to, q, r)
	if err != nil {
		response = errorResponse(err)
	}
	return q.withWarnings(response), nil
}

// maxBody is kube-apiserver's limit for the body of a request, in bytes.
const maxBody = 3 << 20

// serveOther serves requests that are not for a resource: discovery, OpenAPI and health checks.
func (s *Server) serveOther(to *route, r *engine.Request) (*engine.Response, error) {
	path := strings.Trim(to.info.Path, "/")
	if found := s.catalog.discovery()[path]; found != nil {
		if r.Method != http.MethodGet {
			return nil, noSuchPath()
		}
		if all := s.catalog.discovery()[aggregatedType+path]; all != nil && wantsAggregated(r.Header["Accept"]) {
			return &engine.Response{Status: http.StatusOK, Header: aggregatedHeader, Body: all}, nil
		}
		return jsonResponse(http.StatusOK, found), nil
	}
	if to.options == nil {
		return nil, badRequest("no path: %s", r.Path)
	}
	s.recordUnserved(to)
	gv := to.resource().GroupVersion()
	switch probe, _, isSingleCheck := strings.Cut(path, "/"); {
	case path == "":
		return jsonResponse(http.StatusOK, s.catalog.discovery()[indexKey]), nil
	case (probe == "healthz" || probe == "readyz" || probe == "livez") && (!isSingleCheck || s.bare != nil):
		return &engine.Response{Status: http.StatusOK, Header: textHeader, Body: []byte("ok")}, nil
	case strings.HasPrefix(path, openAPIPath):
		return s.serveOpenAPI(path, r.Header["Accept"])
	case slices.ContainsFunc(s.catalog.served, func(e endpoint) bool { return !e.res.custom && e.groupVersion() == gv }):
		return nil, noSuchPath() // built-in group versions return a Status for unknown resources
	}
	return pageNotFound(), nil
}

type handler func(*Server, *route, *query, *engine.Request) (*engine.Response, error)

// These maps hold the handlers by HTTP method: for collections, and for objects and their
// subresources such as status.
var (
	collectionHandlers = map[string]handler{
		http.MethodGet:    (*Server).serveCollection,
		http.MethodPost:   (*Server).serveCreate,
		http.MethodDelete: (*Server).serveDeleteCollection,
	}
	objectHandlers = map[string]handler{
		http.MethodGet:    (*Server).serveGet,
		http.MethodPut:    skipNoOps((*Server).serveUpdate),
		http.MethodPatch:  skipNoOps((*Server).servePatch),
		http.MethodDelete: (*Server).serveDelete,
	}
)

func handlerOf(to *route, method string) handler {
	switch {
	case to.res.gk == bindingKind.gk && to.name == "":
		return subresourceHandlers["binding"][method]
	case to.res.index < 0: // a kind that is accepted in requests but never stored, such as a review
		if method == http.MethodPost && reviewStatuses[to.res.Kind] != nil {
			return (*Server).serveReview
		}
		return nil
	case to.subresource != "" && (to.res.Rules.Code().Below[to.subresource] == nil || method == http.MethodDelete):
		return subresourceHandlers[to.subresource][method]
	case to.name != "":
		return objectHandlers[method]
	case !to.res.deletesMany() && method == http.MethodDelete:
		return nil
	case to.res.Namespaced && to.namespace == "" && method != http.MethodGet:
		return nil // only reads can span all namespaces
	}
	return collectionHandlers[method]
}

func jsonResponse(status int, body []byte) *engine.Response {
	return &engine.Response{Status: status, Header: jsonHeader, Body: body}
}

func (s *Server) serveGet(to *route, _ *query, _ *engine.Request) (*engine.Response, error) {
	o, err := s.find(to.res, to.ref(), to.subresource)
	if err != nil {
		return nil, err
	}
	return to.respond(http.StatusOK, o)
}

func (s *Server) serveCreate(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	content, err := s.decodeFor(to, q, r)
	if err != nil {
		return nil, err
	}
	o, err := s.create(to.res, content, q.newWrite(to, r))
	if err != nil {
		return nil, err
	}
	return to.respond(http.StatusCreated, o)
}

// decodeFor decodes a request body and sets the namespace from the path. Only the top-level map and
// the metadata map are copies; everything else is shared.
func (s *Server) decodeFor(to *route, q *query, r *engine.Request) (map[string]any, error) {
	content, err := decodeBody(to.res, r.Header["Content-Type"], r.Body)
	if err != nil {
		return nil, err
	}
	if to.res.custom && (text(content, "kind") == "" || text(content, "apiVersion") == "") {
		return nil, badRequest("the object provided is unrecognized (must be of type %s): Object 'Kind' or 'apiVersion' is missing", to.res.Kind)
	}
	if mediaType(r.Header["Content-Type"]) != runtime.ContentTypeProtobuf {
		if err := q.checkBody(to.endpoint, r.Body); err != nil {
			return nil, err
		}
	}
	meta := maps.Clone(child(content, "metadata"))
	if content = maps.Clone(content); content["metadata"] == nil {
		meta = map[string]any{}
	}
	if meta != nil {
		content["metadata"] = meta
	}
	if namespace := text(meta, "namespace"); to.res.Namespaced && namespace != "" && namespace != to.namespace {
		return nil, otherNamespace()
	}
	if to.namespace != "" && meta != nil {
		meta["namespace"] = to.namespace
	}
	if to.view != nil {
		return to.view.In(content)
	}
	return content, nil
}

func (s *Server) serveUpdate(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	content, err := s.decodeFor(to, q, r)
	if err != nil {
		return nil, err
	}
	w, status := q.newWrite(to, r), http.StatusOK
	w.put = true
	o, err := s.find(to.res, to.ref(), to.subresource)
	switch upsert := apierrors.IsNotFound(err) && to.subresource == "" && to.res.Rules.Code().Strategy.AllowCreateOnUpdate(context.Background()); {
	case upsert && text(child(content, "metadata"), "name") != to.name:
		return nil, otherName(text(child(content, "metadata"), "name"), to.name)
	case upsert:
		status = http.StatusCreated
		o, err = s.createOnUpdate(to.res, content, w)
	case err == nil:
		o, err = s.update(o, content, w)
	}
	if err != nil {
		return nil, err
	}
	return to.respond(status, o)
}

func (s *Server) servePatch(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	pt := types.PatchType(mediaType(r.Header["Content-Type"]))
	o, created, err := s.patch(to.res, to.ref(), pt, r.Body, q.newWrite(to, r))
	if err != nil {
		return nil, err
	}
	if created {
		return to.respond(http.StatusCreated, o)
	}
	return to.respond(http.StatusOK, o)
}

func (s *Server) serveDelete(to *route, _ *query, r *engine.Request) (*engine.Response, error) {
	opts, err := deleteOptions(to, r.Body)
	if err != nil {
		return nil, err
	}
	o, gone, err := s.delete(to.res, to.ref(), *opts)
	if err != nil {
		return nil, err
	}
	if !gone || to.res.ReturnsDeleted {
		return to.respond(http.StatusOK, o)
	}
	return successResponse(http.StatusOK, o.version,
		&metav1.StatusDetails{Name: o.ref.Name, Group: o.res.Group, Kind: o.res.Plural, UID: types.UID(o.UID())}), nil
}
