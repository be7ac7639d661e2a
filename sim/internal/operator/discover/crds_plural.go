package discover

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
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

// resourceNames returns the names that the resource of a kind may have, the most likely first.
func resourceNames(kind string) []string {
	name := strings.ToLower(kind)
	return []string{Plural(kind), guessedPlural(kind), name + "s", name + "es", name}
}

// IsResourceOf reports whether a resource name is derived from a kind.
func IsResourceOf(resource, kind string) bool { return slices.Contains(resourceNames(kind), resource) }

// grantedPlural returns the resource name that the rules use for a kind, or else its Plural.
func grantedPlural(rules []rbacv1.PolicyRule, kind apischema.GroupKind) string {
	for _, name := range resourceNames(kind.Kind) {
		if slices.ContainsFunc(rules, func(r rbacv1.PolicyRule) bool {
			return slices.Contains(r.APIGroups, kind.Group) && slices.Contains(r.Resources, name)
		}) {
			return name
		}
	}
	return Plural(kind.Kind)
}
