package apiserver

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Creating and deleting CRDs adds and removes kinds while the server runs.

// serveCRD starts serving a new or changed CRD and updates its status, which the controllers of a
// real server do a moment later.
func (s *Server) serveCRD(o *Object) error {
	r, err := crd.Define(o.Content())
	if err != nil {
		return err
	}
	names, accepted := s.acceptNames(o, &r)
	status := s.withCRDCondition(jsonmap.With(jsonmap.Child(o.Content(), "status"), "acceptedNames", names), accepted)
	established := crdCondition{"Established", "False", "NotAccepted", "not all names are accepted"}
	if accepted.status == "True" || s.resourceOfCRD(o) != nil {
		established = crdCondition{"Established", "True", "InitialNamesAccepted", "the initial names have been accepted"}
		s.serveKind(r)
		s.applyNewSchema(s.resourceOfCRD(o))
	}
	status = s.withCRDCondition(status, established)
	_, err = s.update(o, jsonmap.With(o.Content(), "status", status), params.WriteOptions{Subresource: "status", Put: true, Manager: serverManager})
	return err
}

type crdCondition struct{ name, status, reason, message string }

// withCRDCondition returns a copy of a CRD's status with the condition set.
func (s *Server) withCRDCondition(status map[string]any, c crdCondition) map[string]any {
	conditions, _ := status["conditions"].([]any)
	conditions = slices.Clone(conditions)
	next := map[string]any{"type": c.name, "status": c.status, "reason": c.reason, "message": c.message, "lastTransitionTime": s.now()}
	i := slices.IndexFunc(conditions, func(old any) bool { return jsonmap.Text(old.(map[string]any), "type") == c.name })
	if i < 0 {
		conditions = append(conditions, next)
	} else if old := conditions[i].(map[string]any); old["status"] != c.status || old["reason"] != c.reason {
		conditions[i] = next
	}
	return jsonmap.With(status, "conditions", conditions)
}

// acceptNames returns those names of a CRD that no other kind in its group uses, and the
// NamesAccepted condition. Like a real server, it reports the last of several conflicts.
func (s *Server) acceptNames(o *Object, r *Resource) (map[string]any, crdCondition) {
	var taken []string
	for _, other := range s.catalog.Resources {
		if !other.Undefined() && other.Group == r.Group && other.Plural != r.Plural {
			taken = append(taken, other.Plural, other.Singular, other.Kind, other.Kind+"List")
		}
	}
	names, had := jsonmap.Child(jsonmap.Child(o.Content(), "spec"), "names"), jsonmap.Child(jsonmap.Child(o.Content(), "status"), "acceptedNames")
	accepted := crdCondition{"NamesAccepted", "True", "NoConflicts", "no conflicts found"}
	for _, field := range []string{"plural", "singular", "kind", "listKind"} {
		if name := jsonmap.Text(names, field); name != jsonmap.Text(had, field) && slices.Contains(taken, name) {
			names = jsonmap.With(names, field, had[field])
			accepted.status, accepted.reason = "False", strings.ToUpper(field[:1])+field[1:]+"Conflict"
			accepted.message = fmt.Sprintf("%q is already in use", name)
		}
	}
	return names, accepted
}

// resourceOfCRD returns the resource that a CRD defines, or nil if the CRD is not established.
func (s *Server) resourceOfCRD(o *Object) *catalog.KindVersion {
	name := schema.ParseGroupResource(o.Ref().Name)
	for _, res := range s.catalog.Resources {
		if res.GroupResource == name && !res.Undefined() {
			return res
		}
	}
	return nil
}

// serveKind adds or replaces a kind. Its stored objects are kept.
func (s *Server) serveKind(r Resource) {
	given := slices.Clone(s.catalog.Given)
	i := slices.IndexFunc(given, func(o Resource) bool {
		return o.Group == r.Group && (o.Plural == r.Plural || o.Undefined() && o.Kind == r.Kind)
	})
	if i < 0 {
		given, i = append(given, r), len(given)
		s.stores = append(s.stores, store{})
	}
	r.New, r.Key = given[i].New, given[i].Key
	given[i] = r
	s.catalog = catalog.Of(s.catalog.Release, s.catalog.APIs, given)
}

// applyNewSchema defaults and prunes each stored object of a kind with the new schema of the version in
// which it is stored. A real server does this on every read from storage. It is not a write, so there is
// no new resourceVersion and no event.
func (s *Server) applyNewSchema(storage *catalog.KindVersion) {
	st := s.store(storage)
	for i, o := range st.Objects {
		res := s.catalog.ByPath[storage.GroupResource.WithVersion(o.Resource().Version)].Res
		if res == nil || res.Rules == o.Resource().Rules {
			continue
		}
		st.Objects[i] = o.UnderSchema(res)
	}
}

// closeWatches ends the client watches of a kind whose CRD changed, as a real server does when it
// rebuilds its watch cache. Clients cannot resume, so they relist under the new schema.
func (s *Server) closeWatches(definition *Object) {
	res := s.resourceOfCRD(definition)
	if res == nil {
		return
	}
	st := s.store(res)
	st.Dropped = s.version
	for _, w := range st.watches {
		if w.to.Info != nil { // close HTTP watches only: fake components watch in-process and would not reconnect
			w.Close()
			w.sink(engine.Event{Type: engine.Error, Frame: func() []byte { return nil }})
		}
	}
}
