package apiserver

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apipath"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/auth"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

// A route is the target of a request and the response format that it asks for.
type route struct {
	catalog.Endpoint // the addressed kind and version; its res is nil if the path names no served resource
	apipath.ParsedRequest
	server      *Server
	namespace   string
	name        string
	subresource string
	access      *auth.Access // the request's authorization; nil if it needs none
	encoder     httpbody.ResponseEncoder
	// respondAgain builds the response once more. It is nil until the request has had its effect.
	respondAgain func() (*engine.Response, error)
}

// route resolves the target of a request.
func (s *Server) route(r *engine.Request) *route {
	asked, err := apipath.Parse(r.Method, r.Path)
	to, info := &route{server: s, ParsedRequest: asked}, asked.Info
	if err != nil || !info.IsResourceRequest {
		return to
	}
	e := s.catalog.ByPath[to.Resource()]
	if e.Res == nil || len(info.Parts) > 3 {
		return to
	}
	to.namespace, to.subresource = info.Namespace, info.Subresource
	to.name = info.Name
	if info.Resource == "namespaces" && info.Namespace == info.Name {
		to.namespace = ""
	}
	// A namespaced kind can be addressed without a namespace only as a collection.
	if e.Res.Namespaced && (to.namespace != "" || to.name == "") || !e.Res.Namespaced && to.namespace == "" {
		to.Endpoint = s.withConversionWebhook(e)
	}
	return to
}

func (to *route) ref() engine.Ref {
	return engine.Ref{Kind: to.Res.RefKind, Namespace: to.namespace, Name: to.name}
}

// Describe implements engine.Server. If the path has no name, Name comes from the body of a create,
// or from the field selector of a list or watch of one object. A generateName does not count as a
// name.
func (s *Server) Describe(r *engine.Request) engine.RequestInfo {
	to := s.route(r)
	if to.Res == nil {
		if a := to.action(); a != nil {
			return engine.RequestInfo{Verb: to.Info.Verb, Kind: a.Kind, Namespace: to.Info.Namespace, Name: to.Info.Name, Subresource: to.Info.Subresource}
		}
		return engine.RequestInfo{Verb: strings.ToLower(r.Method)}
	}
	info := engine.RequestInfo{Verb: to.Info.Verb, Kind: to.Res.RefKind, Namespace: to.namespace, Name: to.name, Subresource: to.subresource}
	switch {
	case info.Verb == "create" && info.Name == "":
		info.Name = nameIn(r.Body)
	case info.Verb == "list" && len(to.Options) > 0:
		q, err := params.Parse(to.Options)
		if err == nil && q.List.Watch {
			info.Verb = "watch"
		}
		if selector, err := fields.ParseSelector(to.Options.Get("fieldSelector")); err == nil {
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
	if of := to.Resource(); to.Info.IsResourceRequest && s.catalog.ByPath[of].Res == nil && !slices.Contains(s.unserved, of) && !to.probesRemovedAPI() {
		s.unserved = append(s.unserved, of)
	}
}

// probesRemovedAPI reports whether a request for an unknown resource only reads from a group of Kubernetes itself,
// as does a client that also supports old clusters. No CRD could serve it. The list of an informer is no probe.
func (to *route) probesRemovedAPI() bool {
	group := to.Info.APIGroup
	isBuiltin := !strings.Contains(group, ".") || slices.ContainsFunc(Builtin(), func(r Resource) bool { return r.Group == group })
	return group != "" && isBuiltin && (to.Info.Verb == "get" || to.Info.Verb == "list" && !to.Options.Has("resourceVersion"))
}

// newWrite returns the write options of a request.
func (to *route) newWrite(q *params.RequestOptions, r *engine.Request) params.WriteOptions {
	w := params.WriteOptions{At: to.Endpoint, Subresource: to.subresource, DryRun: q.DryRun(), Manager: q.Write.FieldManager, Query: q, Access: to.access,
		Force: q.Write.Force != nil && *q.Write.Force}
	if w.Manager == "" {
		w.Manager, _, _ = strings.Cut(r.Header["User-Agent"], "/")
	}
	return w
}

func (to *route) target() auth.RequestTarget {
	return auth.RequestTarget{ParsedRequest: to.ParsedRequest, Res: to.Res, Namespace: to.namespace, Subresource: to.subresource}
}

// JSON implements engine.Server.
func (s *Server) JSON(r *engine.Request) ([]byte, error) {
	to := s.route(r)
	if to.Res == nil {
		return r.Body, nil
	}
	content, err := httpbody.Decode(to.Res, r.Header["Content-Type"], r.Body)
	if err != nil {
		return nil, err
	}
	return json.Marshal(content)
}
