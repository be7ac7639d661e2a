package scenario

import (
	"cmp"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// RBAC configures the authorization of the controllers' requests. Unset fields are inherited from
// the project file.
type RBAC struct {
	Enforce, OwnerReferences *bool
	// Manifests lists files and directories with roles, bindings and ServiceAccounts.
	Manifests []syntax.Name
	// Users maps process names to the user names of their ServiceAccounts.
	Users map[string]string
	// Exempt lists the processes whose requests are always allowed.
	Exempt []string
	// Allow lists permissions that every process has in addition to those of its roles. Tolerate lists
	// those whose denial fails no check.
	Allow, Tolerate []engine.Permission
}

// Enforced reports whether requests are authorized. r may be nil.
func (r *RBAC) Enforced() bool { return r != nil && r.Enforce != nil && *r.Enforce }

// before merges r and other, either of which may be nil. r takes precedence.
func (r *RBAC) before(other *RBAC) *RBAC {
	if r == nil || other == nil {
		return cmp.Or(r, other)
	}
	merged := &RBAC{
		Enforce: cmp.Or(r.Enforce, other.Enforce), OwnerReferences: cmp.Or(r.OwnerReferences, other.OwnerReferences),
		Manifests: r.Manifests, Users: map[string]string{}, Exempt: slices.Concat(r.Exempt, other.Exempt),
		Allow: slices.Concat(r.Allow, other.Allow), Tolerate: slices.Concat(r.Tolerate, other.Tolerate),
	}
	if merged.Manifests == nil {
		merged.Manifests = other.Manifests
	}
	maps.Copy(merged.Users, other.Users)
	maps.Copy(merged.Users, r.Users)
	return merged
}

const rbacText = `With enforce, Kubernetes' RBAC authorizer decides each request of a controller, from the default roles and those among the cluster's objects. A program that runs its main function has the ServiceAccount of its pod; give any other controller one under serviceAccounts. The timeline and the fakes act as the administrator. A denied request gets a 403 and fails the no-forbidden check, unless it is a read that the program tolerates.

A permission is a verb and a resource with its group, such as "get secrets", "patch deployments.apps/scale" or "get /metrics". The fields in a scenario add to those in vmreplay.yaml, or override them.`

const rbacExample = `given:
  rbac:
    enforce: true
    serviceAccounts: {web-controller: system/web}
    tolerate: [create servicemonitors.monitoring.coreos.com]`

func (d *document) rbac(to **RBAC) syntax.Field {
	return syntax.Optional(to, func(r *RBAC) syntax.Field {
		optional := func(name, about string, to **bool) syntax.Field {
			return syntax.Optional(to, func(value *bool) syntax.Field { return d.Bool(name, about, value) })
		}
		return d.Mapping("rbac", "enforces RBAC for the requests of the controllers", syntax.Mapping{What: "rbac", Fields: syntax.Fields{
			optional("enforce", "whether requests are authorized; defaults to false, and the other fields then have no effect", &r.Enforce),
			d.Names("manifests", "files and directories with roles, bindings and ServiceAccounts to install, relative to this file; other objects in them are ignored", "path", new([]string), func(all []syntax.Name) {
				for _, name := range all {
					r.Manifests = append(r.Manifests, syntax.Name{Text: d.resolvePath(name), Pos: name.Pos})
				}
			}),
			d.serviceAccounts(&r.Users),
			d.Texts("exempt", "processes whose requests are always allowed", "process", &r.Exempt),
			d.permissions("allow", "permissions that every controller has in addition to those of its roles", &r.Allow),
			d.permissions("tolerate", "permissions whose denial fails no check; the request still gets a 403", &r.Tolerate),
			optional("ownerReferences", "whether setting an owner reference needs permissions, as with the admission plugin OwnerReferencesPermissionEnforcement", &r.OwnerReferences),
		}})
	}).Explained(rbacText, rbacExample)
}

func (d *document) serviceAccounts(to *map[string]string) syntax.Field {
	return d.TextsByName("serviceAccounts", "maps process names to their ServiceAccounts, as NAMESPACE/NAME; overrides the ServiceAccount of a pod", to).Then(func(n *yaml.Node) {
		for _, process := range slices.Sorted(maps.Keys(*to)) {
			account := engine.ParseKey("ServiceAccount", (*to)[process])
			user := serviceaccount.MakeUsername(account.Namespace, account.Name)
			if _, _, err := serviceaccount.SplitUsername(user); err != nil {
				d.Errorf(d.Pos(n), "serviceAccounts: %s: expected NAMESPACE/NAME, found %q", process, (*to)[process])
			}
			(*to)[process] = user
		}
	})
}

func (d *document) permissions(name, about string, to *[]engine.Permission) syntax.Field {
	return d.Names(name, about, "permission", new([]string), func(all []syntax.Name) {
		for _, text := range all {
			p, err := engine.ParsePermission(text.Text)
			if err != nil {
				d.Errorf(text.Pos, "%s: %v", name, err)
			}
			*to = append(*to, p)
		}
	})
}
