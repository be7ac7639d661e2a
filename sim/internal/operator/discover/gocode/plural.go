package gocode

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"
)

// Plural returns the resource name that controller-gen gives a kind with a regular plural, such as "relays",
// "policies" or "sandboxes".
func Plural(kind string) string {
	name := strings.ToLower(kind)
	switch stem, endsInY := strings.CutSuffix(name, "y"); {
	case endsInY && strings.TrimRight(stem, "aeiou") != stem:
		return name + "s"
	case strings.HasSuffix(name, "x"), strings.HasSuffix(name, "ch"), strings.HasSuffix(name, "sh"):
		return name + "es"
	}
	return guessedPlural(kind)
}

// guessedPlural returns the resource name that Kubernetes' libraries guess for a kind, such as "relaies".
func guessedPlural(kind string) string {
	plural, _ := meta.UnsafeGuessKindToResource(apischema.GroupVersionKind{Kind: kind})
	return plural.Resource
}

// ResourceNames returns the names that the resource of a kind may have, the most likely first.
func ResourceNames(kind string) []string {
	name := strings.ToLower(kind)
	return []string{Plural(kind), guessedPlural(kind), name + "s", name + "es", name}
}

// IsResourceOf reports whether a resource name is derived from a kind.
func IsResourceOf(resource, kind string) bool { return slices.Contains(ResourceNames(kind), resource) }
