package realtime

import (
	"cmp"
	"net/url"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Kinds maps the kind names of references to their resources.
type Kinds map[string]apiserver.Resource

// KindsOf indexes resources.
func KindsOf(resources []apiserver.Resource) Kinds {
	k := Kinds{}
	for _, r := range resources {
		k[cmp.Or(r.Key, r.Kind)] = r
	}
	return k
}

// Internal reports whether a kind is a table of an external system, which no API server serves.
func (k Kinds) Internal(kind string) bool { return k[kind].Internal }

// Path returns the URL path of an object, or of a collection if ref has no name.
func (k Kinds) Path(ref engine.Ref, subresource string) string {
	return k.pathIn(k[ref.Kind].Version, ref, subresource)
}

func (k Kinds) pathIn(version string, ref engine.Ref, subresource string) string {
	r := k[ref.Kind]
	parts := []string{"/apis", r.Group, version}
	if r.Group == "" {
		parts = []string{"/api", version}
	}
	if ref.Namespace != "" && r.Namespaced {
		parts = append(parts, "namespaces", url.PathEscape(ref.Namespace))
	}
	parts = append(parts, r.Plural)
	for _, part := range []string{url.PathEscape(ref.Name), subresource} {
		if part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "/")
}

// RefOf returns a reference to the object in content. Its Kind is empty if the kind is unknown.
func (k Kinds) RefOf(content map[string]any) engine.Ref {
	u := unstructured.Unstructured{Object: content}
	ref, gk := engine.Ref{Namespace: u.GetNamespace(), Name: u.GetName()}, u.GroupVersionKind().GroupKind()
	for key, r := range k {
		if r.Kind == gk.Kind && r.Group == gk.Group {
			ref.Kind = key
		}
	}
	return ref
}
