package apiserver

import (
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An ActionResource is a resource of an aggregated API that stores nothing. A PUT to one of its subresources changes the
// stored object of the same name, for example to restart it.
type ActionResource struct {
	schema.GroupVersionResource
	// Kind is the name of the stored kind in an engine.Ref.
	Kind         string
	Subresources []string
	// Do carries out a request. The client gets the status of its error, or else 202 Accepted.
	Do func(s *Server, ref engine.Ref, subresource string, body []byte) error
}

// action returns the resource whose subresource a request addresses, or nil.
func (to *route) action() *ActionResource {
	isUpdate := to.Info.IsResourceRequest && to.Info.Verb == "update" && len(to.Info.Parts) == 3
	for i, a := range to.server.actions {
		if isUpdate && a.GroupVersionResource == to.Resource() && slices.Contains(a.Subresources, to.Info.Subresource) {
			return &to.server.actions[i]
		}
	}
	return nil
}

func (a *ActionResource) serve(to *route, r *engine.Request) (*engine.Response, error) {
	before := to.server.Version()
	ref := engine.Ref{Kind: a.Kind, Namespace: to.Info.Namespace, Name: to.Info.Name}
	if err := a.Do(to.server, ref, to.Info.Subresource, r.Body); err != nil {
		return nil, err
	}
	response := &engine.Response{Status: http.StatusAccepted}
	if after := to.server.Version(); after != before {
		response.Version = after
	}
	return response, nil
}
