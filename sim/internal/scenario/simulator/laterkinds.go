package simulator

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// withLaterKinds returns a simulator whose scenarios may refer to kinds that are served only once
// their CRD is created during the run. A kind that is already known from a CRD file keeps its names
// and versions.
func (s *simulator) withLaterKinds(kinds ...syntax.Later) (*simulator, error) {
	if len(kinds) == 0 {
		return s, nil
	}
	more := s.clone()
	for _, k := range kinds {
		r, err := s.undefinedKind(k)
		if err != nil {
			return nil, err
		}
		more.define(r)
	}
	return more.build()
}

// undefinedKind returns a placeholder resource for a kind whose CRD is created during the run. It
// has no verbs, like a kind whose CRD was deleted.
func (s *simulator) undefinedKind(k syntax.Later) (apiserver.Resource, error) {
	gvk := schema.FromAPIVersionAndKind(k.APIVersion, k.Kind)
	plural, singular := meta.UnsafeGuessKindToResource(gvk)
	r := apiserver.Resource{Group: gvk.Group, Version: gvk.Version, Kind: k.Kind, Plural: cmp.Or(k.Plural, plural.Resource), Singular: singular.Resource, Namespaced: !k.Cluster, Verbs: metav1.Verbs{}}
	same := func(o apiserver.Resource) bool { return o.Group == r.Group && o.Kind == r.Kind }
	switch i := slices.IndexFunc(s.custom, same); {
	case !strings.Contains(r.Group, ".") || r.Version == "":
		return r, fmt.Errorf("expected the apiVersion of a custom kind, such as shop.example/v1, found %q", k.APIVersion)
	case len(validation.IsDNS1035Label(r.Singular)) > 0:
		return r, fmt.Errorf("expected the name of a kind, such as WebShop, found %q", k.Kind)
	case i >= 0 && s.custom[i].Undefined():
		return r, fmt.Errorf("expected each kind once, found %s again: for several versions, also list its CRD under crds", k.Kind)
	case i >= 0:
		r = s.custom[i]
		r.Verbs, r.Definition = metav1.Verbs{}, nil
	case slices.ContainsFunc(s.resources, same):
		return r, fmt.Errorf("expected a custom kind, found %s, which the cluster serves from the start: remove this entry", k.Kind)
	}
	return r, nil
}

// awaitsCRD reports whether the object's CRD is to be created during the run and is not served yet.
func awaitsCRD(server State, kinds []apiserver.Resource, object map[string]any) bool {
	return slices.ContainsFunc(kinds, func(r apiserver.Resource) bool {
		if said := (&unstructured.Unstructured{Object: object}).GroupVersionKind(); !r.Undefined() || said.GroupKind() != r.GVK().GroupKind() {
			return false
		}
		_, err := server.Get(engine.Ref{Kind: keyOf(r)})
		return apierrors.IsBadRequest(err) // a served kind returns NotFound instead
	})
}

// laterKindProblems describes the kinds whose CRD should have been created during the run but never
// was, or was created with another scope. Checks on their objects would pass vacuously.
func (w *SimulatedCluster) laterKindProblems() (all []string) {
	for _, r := range w.compiled.sim.custom {
		if !r.Undefined() {
			continue
		}
		spec := firstCRDSpec(w.Engine.Trace(), &r)
		switch scope := fakekit.String(spec, "scope"); {
		case spec == nil:
			all = append(all, fmt.Sprintf("laterKinds: no CRD for the kind %s of %s was created during the run", r.Kind, r.Group))
		case r.Namespaced != (scope == "Namespaced"):
			all = append(all, fmt.Sprintf("laterKinds: the CRD of %s has the scope %s: set clusterScoped: true if and only if the scope is Cluster", r.Kind, scope))
		}
	}
	return all
}

// firstCRDSpec returns the spec of the first CRD for a kind in the trace, or nil.
func firstCRDSpec(t *engine.Trace, r *apiserver.Resource) map[string]any {
	defines := func(c engine.Change) bool {
		if c.Ref.Kind != "CustomResourceDefinition" || c.After == nil {
			return false
		}
		spec := fakekit.Map(c.After.Content(), "spec")
		return spec["group"] == r.Group && fakekit.String(spec, "names", "kind") == r.Kind
	}
	changes := t.Given
	for i := 0; i < len(t.Steps) && !slices.ContainsFunc(changes, defines); i++ {
		changes = t.Steps[i].Changes
	}
	if at := slices.IndexFunc(changes, defines); at >= 0 {
		return fakekit.Map(changes[at].After.Content(), "spec")
	}
	return nil
}
