package apiserver

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
	"github.com/vmreplay/vmreplay/sim/recent"
)

// A route is the target of a request and the response format that it asks for.
type route struct {
	endpoint // the addressed kind and version; its res is nil if the path names no served resource
	parsedRequest
	server      *Server
	namespace   string
	name        string
	subresource string
	access      *access // the request's authorization; nil if it needs none
	format      *responseFormat
	include     metav1.IncludeObjectPolicy // how much of each object the rows of a Table response include
	sentColumns bool                       // a Table response has already included the column definitions
	// respondAgain builds the response once more. It is nil until the request has had its effect.
	respondAgain func() (*engine.Response, error)
}

var paths = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

// A parsedRequest holds what can be derived from the method and path alone. It is shared and must
// not be modified.
type parsedRequest struct {
	info    *request.RequestInfo
	options url.Values // the URL's query parameters; nil if the path is invalid
}

// requests caches parsed requests across all runs of the process. Each request is parsed for
// Describe and again for Serve, and most requests repeat.
var requests recent.Memo[[2]string, parsedRequest]

// parse parses a request with kube-apiserver's RequestInfoFactory.
func parse(method, path string) (parsedRequest, error) {
	return requests.Get([2]string{method, path}, func() (parsedRequest, error) {
		at, err := url.ParseRequestURI(path)
		if err != nil {
			return parsedRequest{info: &request.RequestInfo{Verb: strings.ToLower(method), Path: path}}, err
		}
		options := at.Query()
		at.RawQuery = ""
		info, err := paths.NewRequestInfo(&http.Request{Method: method, URL: at})
		return parsedRequest{info, options}, err
	})
}

// route resolves the target of a request.
func (s *Server) route(r *engine.Request) *route {
	asked, err := parse(r.Method, r.Path)
	to, info := &route{server: s, parsedRequest: asked, format: jsonFormat}, asked.info
	if err != nil || !info.IsResourceRequest {
		return to
	}
	e := s.catalog.byPath[to.resource()]
	if e.res == nil || len(info.Parts) > 3 {
		return to
	}
	to.namespace, to.subresource = info.Namespace, info.Subresource
	to.name = info.Name
	if info.Resource == "namespaces" && info.Namespace == info.Name {
		to.namespace = ""
	}
	// A namespaced kind can be addressed without a namespace only as a collection.
	if e.res.Namespaced && (to.namespace != "" || to.name == "") || !e.res.Namespaced && to.namespace == "" {
		to.endpoint = s.withConversionWebhook(e)
	}
	return to
}

func (to *route) resource() schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: to.info.APIGroup, Version: to.info.APIVersion, Resource: to.info.Resource}
}

func (to *route) ref() engine.Ref {
	return engine.Ref{Kind: to.res.key, Namespace: to.namespace, Name: to.name}
}

// Describe implements engine.Server. If the path has no name, Name comes from the body of a create,
// or from the field selector of a list or watch of one object. A generateName does not count as a
// name.
func (s *Server) Describe(r *engine.Request) engine.RequestInfo {
	to := s.route(r)
	if to.res == nil {
		return engine.RequestInfo{Verb: strings.ToLower(r.Method)}
	}
	info := engine.RequestInfo{Verb: to.info.Verb, Kind: to.res.key, Namespace: to.namespace, Name: to.name, Subresource: to.subresource}
	switch {
	case info.Verb == "create" && info.Name == "":
		info.Name = nameIn(r.Body)
	case info.Verb == "list" && len(to.options) > 0:
		q, err := parseQuery(to.options)
		if err == nil && q.list.Watch {
			info.Verb = "watch"
		}
		if selector, err := fields.ParseSelector(to.options.Get("fieldSelector")); err == nil {
			info.Name, _ = selector.RequiresExactMatch("metadata.name")
		}
	}
	return info
}

// nameIn returns metadata.name from a request body, or "". Errors are reported later, when the
// whole body is decoded.
func nameIn(body []byte) string {
	var envelope runtime.Unknown
	var typed metav1.PartialObjectMetadata
	if inside, ok := bytes.CutPrefix(body, []byte(protobuf.Magic)); ok && envelope.Unmarshal(inside) == nil && typed.Unmarshal(envelope.Raw) == nil {
		return typed.Name
	}
	var object struct{ Metadata struct{ Name string } }
	if json.Unmarshal(body, &object) != nil {
		return ""
	}
	return object.Metadata.Name
}

// Unserved returns the resources that clients requested but the server does not have, in the order
// of their first request. The usual cause is a missing CRD.
func (s *Server) Unserved() []schema.GroupVersionResource { return s.unserved }

// recordUnserved records a request for an unknown resource. Discovery requests do not count,
// because clients use them to test whether a resource exists.
func (s *Server) recordUnserved(to *route) {
	if of := to.resource(); to.info.IsResourceRequest && s.catalog.byPath[of].res == nil && !slices.Contains(s.unserved, of) && !to.probesRemovedAPI() {
		s.unserved = append(s.unserved, of)
	}
}

// probesRemovedAPI reports whether a request for an unknown resource only reads from a group of Kubernetes itself,
// as does a client that also supports old clusters. No CRD could serve it. The list of an informer is no probe.
func (to *route) probesRemovedAPI() bool {
	group := to.info.APIGroup
	isBuiltin := !strings.Contains(group, ".") || slices.ContainsFunc(Builtin(), func(r Resource) bool { return r.Group == group })
	return group != "" && isBuiltin && (to.info.Verb == "get" || to.info.Verb == "list" && !to.options.Has("resourceVersion"))
}
