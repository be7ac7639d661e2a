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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/auth"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Serve implements engine.Server. It reports failures as a Status and does not panic on them. The
// response's Header and Body are shared and must not be modified.
func (s *Server) Serve(r *engine.Request) *engine.Response {
	sender, err := s.auth.SenderOf(r)
	if err != nil {
		return apireply.Error(err)
	}
	s.auth.Sender = sender
	defer func() { s.auth.Sender = nil }() // later direct Go calls must not inherit this request's user
	to := s.route(r)
	to.access = s.auth.NewAccess(to.target(), r)
	response, err := s.serve(to, r)
	if err != nil {
		response = apireply.Error(err)
	}
	if s.protobuf && to.Res != nil && to.Res.HasProtobuf && response.Watch == nil && httpbody.PrefersProtobuf(r.Header["Accept"]) {
		httpbody.TranscodeResponse(response)
	}
	if to.access != nil {
		response.Denial = to.access.Denial
	}
	return response
}

func (s *Server) serve(to *route, r *engine.Request) (*engine.Response, error) {
	if err := to.access.CheckRequest(); err != nil {
		return nil, err
	}
	if s.aggregate == nil {
		return s.serveLocal(to, r)
	}
	local := func() *engine.Response {
		response, err := s.serveLocal(to, r)
		if err != nil {
			return apireply.Error(err)
		}
		return response
	}
	return s.aggregate(r, s.auth.Sender, local), nil
}

// serveLocal serves an authorized request that belongs to no aggregated server.
func (s *Server) serveLocal(to *route, r *engine.Request) (*engine.Response, error) {
	if to.Res == nil {
		if a := to.action(); a != nil {
			return a.serve(to, r)
		}
		return s.serveOther(to, r)
	}
	if !to.Res.HasSubresource(to.subresource) {
		return nil, to.Res.NoSuchSubresource(to.name)
	}
	if len(r.Body) > maxBody {
		return nil, apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("limit is %d", maxBody))
	}
	handle := handlerOf(to, r.Method)
	if handle == nil && !to.Res.IsCustom {
		return nil, apireply.GenericError(http.StatusMethodNotAllowed)
	}
	if handle == nil {
		return nil, apierrors.NewMethodNotSupported(to.Res.GroupResource, strings.ToLower(r.Method))
	}
	q, err := params.Parse(to.Options)
	if err != nil {
		return nil, err
	}
	if err := q.CheckWrite(r); err != nil {
		return nil, err
	}
	if to.encoder, err = httpbody.Negotiate(to.Endpoint, r.Header["Accept"], to.Options, s.protobuf); err != nil {
		return nil, err
	}
	if s.bare != nil {
		q.Warn(s.catalog.DeprecationWarnings(to.Endpoint, s.crdNamed))
		if q.Write.FieldValidation == "" && to.Res.GroupKind != builtin.CRDKind { // decoding each CRD once more would slow the start of every suite
			q.Write.FieldValidation = metav1.FieldValidationWarn
		}
	}
	response, err := s.handleOrResume(handle, to, q, r)
	if err != nil {
		response = apireply.Error(err)
	}
	return q.WithWarnings(response), nil
}

// maxBody is kube-apiserver's limit for the body of a request, in bytes.
const maxBody = 3 << 20

// serveOther serves requests that are not for a resource: discovery, OpenAPI and health checks.
func (s *Server) serveOther(to *route, r *engine.Request) (*engine.Response, error) {
	path := strings.Trim(to.Info.Path, "/")
	if response := s.catalog.ServeDiscovery(path, r.Header["Accept"]); response != nil {
		if r.Method != http.MethodGet {
			return nil, apireply.NoSuchPath()
		}
		return response, nil
	}
	if to.Options == nil {
		return nil, apireply.BadRequest("no path: %s", r.Path)
	}
	s.recordUnserved(to)
	gv := to.Resource().GroupVersion()
	switch probe, _, isSingleCheck := strings.Cut(path, "/"); {
	case path == "":
		return apireply.JSON(http.StatusOK, s.catalog.PathIndex()), nil
	case (probe == "healthz" || probe == "readyz" || probe == "livez") && (!isSingleCheck || s.bare != nil):
		return &engine.Response{Status: http.StatusOK, Header: apireply.TextHeader, Body: []byte("ok")}, nil
	case strings.HasPrefix(path, catalog.OpenAPIPath):
		return s.catalog.ServeOpenAPI(path, r.Header["Accept"])
	case slices.ContainsFunc(s.catalog.Served, func(e catalog.Endpoint) bool { return !e.Res.IsCustom && e.GroupVersion() == gv }):
		return nil, apireply.NoSuchPath() // built-in group versions return a Status for unknown resources
	}
	return apireply.PageNotFound(), nil
}

type handler func(*Server, *route, *params.RequestOptions, *engine.Request) (*engine.Response, error)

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
	case to.Res.GroupKind == bindingKind.GroupKind && to.name == "":
		return subresourceHandlers["binding"][method]
	case to.Res.Index < 0: // a kind that is accepted in requests but never stored, such as a review
		if method == http.MethodPost && auth.IsReview(to.Res.Kind) {
			return (*Server).serveReview
		}
		return nil
	case to.subresource != "" && (to.Res.Rules.Code().Below[to.subresource] == nil || method == http.MethodDelete):
		return subresourceHandlers[to.subresource][method]
	case to.name != "":
		return objectHandlers[method]
	case !to.Res.DeletesMany() && method == http.MethodDelete:
		return nil
	case to.Res.Namespaced && to.namespace == "" && method != http.MethodGet:
		return nil // only reads can span all namespaces
	}
	return collectionHandlers[method]
}

func (s *Server) serveGet(to *route, _ *params.RequestOptions, _ *engine.Request) (*engine.Response, error) {
	o, err := s.find(to.Res, to.ref(), to.subresource)
	if err != nil {
		return nil, err
	}
	return to.respond(http.StatusOK, o)
}

func (s *Server) serveCreate(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	content, err := s.decodeFor(to, q, r)
	if err != nil {
		return nil, err
	}
	o, err := s.create(to.Res, content, to.newWrite(q, r))
	if err != nil {
		return nil, err
	}
	return to.respond(http.StatusCreated, o)
}

// decodeFor decodes a request body and sets the namespace from the path. Only the top-level map and
// the metadata map are copies; everything else is shared.
func (s *Server) decodeFor(to *route, q *params.RequestOptions, r *engine.Request) (map[string]any, error) {
	content, err := httpbody.Decode(to.Res, r.Header["Content-Type"], r.Body)
	if err != nil {
		return nil, err
	}
	learnSecret(to.Res, content)
	if to.Res.IsCustom && (jsonmap.Text(content, "kind") == "" || jsonmap.Text(content, "apiVersion") == "") {
		return nil, apireply.BadRequest("the object provided is unrecognized (must be of type %s): Object 'Kind' or 'apiVersion' is missing", to.Res.Kind)
	}
	if apireply.MediaType(r.Header["Content-Type"]) != runtime.ContentTypeProtobuf {
		if err := q.CheckBody(to.Endpoint, r.Body); err != nil {
			return nil, err
		}
	}
	meta := maps.Clone(jsonmap.Child(content, "metadata"))
	if content = maps.Clone(content); content["metadata"] == nil {
		meta = map[string]any{}
	}
	if meta != nil {
		content["metadata"] = meta
	}
	if namespace := jsonmap.Text(meta, "namespace"); to.Res.Namespaced && namespace != "" && namespace != to.namespace {
		return nil, otherNamespace()
	}
	if to.namespace != "" && meta != nil {
		meta["namespace"] = to.namespace
	}
	if to.View != nil {
		return to.View.In(content)
	}
	return content, nil
}

func (s *Server) serveUpdate(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	content, err := s.decodeFor(to, q, r)
	if err != nil {
		return nil, err
	}
	w, status := to.newWrite(q, r), http.StatusOK
	w.Put = true
	o, err := s.find(to.Res, to.ref(), to.subresource)
	switch upsert := apierrors.IsNotFound(err) && to.subresource == "" && to.Res.Rules.Code().Strategy.AllowCreateOnUpdate(context.Background()); {
	case upsert && jsonmap.Text(jsonmap.Child(content, "metadata"), "name") != to.name:
		return nil, otherName(jsonmap.Text(jsonmap.Child(content, "metadata"), "name"), to.name)
	case upsert:
		status = http.StatusCreated
		o, err = s.createOnUpdate(to.Res, content, w)
	case err == nil:
		o, err = s.update(o, content, w)
	}
	if err != nil {
		return nil, err
	}
	return to.respond(status, o)
}

func (s *Server) servePatch(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	pt := types.PatchType(apireply.MediaType(r.Header["Content-Type"]))
	o, created, err := s.patch(to.Res, to.ref(), pt, r.Body, to.newWrite(q, r))
	if err != nil {
		return nil, err
	}
	if created {
		return to.respond(http.StatusCreated, o)
	}
	return to.respond(http.StatusOK, o)
}

func (s *Server) serveDelete(to *route, _ *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	opts, err := params.DeleteOptions(to.Options, r.Body)
	if err != nil {
		return nil, err
	}
	o, gone, err := s.delete(to.Res, to.ref(), *opts)
	if err != nil {
		return nil, err
	}
	if !gone || to.Res.ReturnsDeleted {
		return to.respond(http.StatusOK, o)
	}
	return apireply.Success(http.StatusOK, o.Version(),
		&metav1.StatusDetails{Name: o.Ref().Name, Group: o.Resource().Group, Kind: o.Resource().Plural, UID: types.UID(o.UID())}), nil
}

func (s *Server) serveReview(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	content, err := s.decodeFor(to, q, r)
	if err != nil {
		return nil, err
	}
	content["apiVersion"], content["kind"] = to.Res.APIVersion, to.Res.Kind
	status, err := s.auth.ReviewStatus(to.target(), to.access, content)
	if err != nil {
		return nil, err
	}
	return to.respond(http.StatusCreated, objectstore.Wrap(to.Res, engine.Ref{}, 0, jsonmap.With(content, "status", status)))
}
