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
	"github.com/vmreplay/vmreplay/sim/recent"
)

// A route is where a request leads, and how it wants to be answered.
type route struct {
	endpoint // without a resource where none is served
	parsedRequest
	namespace   string
	name        string
	subresource string
	format      *responseFormat
	include     metav1.IncludeObjectPolicy // of a table
	sentColumns bool                       // which columns a table has
}

var paths = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

// A parsed is what a method and a path say by themselves. It is shared: never modify it.
type parsedRequest struct {
	info    *request.RequestInfo
	options url.Values // nil for what is no path
}

// requests are those that the runs of this process made: each is named before it is served, and most
// are made again.
var requests recent.Memo[[2]string, parsedRequest]

// parse reads a request by the code of kube-apiserver.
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

// route finds out where a request leads.
func (s *Server) route(r *engine.Request) *route {
	asked, err := parse(r.Method, r.Path)
	to, info := &route{parsedRequest: asked, format: jsonFormat}, asked.info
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
	// Only whole collections go over all namespaces.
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

// Describe implements engine.Server. Name is also filled in where the path does
// not hold it: of an object to be created, from the body; of a list or watch of
// a single object, from the field selector. A generateName is no name.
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

// protobufMagic begins every protobuf body of Kubernetes.
var protobufMagic = []byte("k8s\x00")

// nameIn reads metadata.name of a body; decoding all of it says what is wrong with it.
func nameIn(body []byte) string {
	var envelope runtime.Unknown
	var typed metav1.PartialObjectMetadata
	if inside, ok := bytes.CutPrefix(body, protobufMagic); ok && envelope.Unmarshal(inside) == nil && typed.Unmarshal(envelope.Raw) == nil {
		return typed.Name
	}
	var object struct{ Metadata struct{ Name string } }
	if json.Unmarshal(body, &object) != nil {
		return ""
	}
	return object.Metadata.Name
}

// Unserved are the resources that clients asked for and the server does not have,
// in the order of the first request: mostly a CustomResourceDefinition is missing.
func (s *Server) Unserved() []schema.GroupVersionResource { return s.unserved }

// miss notes a request that led nowhere. Questions of discovery are no such:
// clients may ask whether something is there.
func (s *Server) recordUnserved(to *route) {
	if of := to.resource(); to.info.IsResourceRequest && s.catalog.byPath[of].res == nil && !slices.Contains(s.unserved, of) {
		s.unserved = append(s.unserved, of)
	}
}
