package realtime

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Lineage identifies an object with a generated name in any run: it is the Nth with its generateName.
type Lineage struct {
	Prefix engine.Ref
	N      int
}

// origins counts the objects with each generateName.
type origins map[engine.Ref]int

// next returns the origin of the object that a change creates. ok is false for other changes, and for chosen names.
func (o origins) next(c engine.Change) (_ Lineage, ok bool) {
	if c.Type != engine.Added {
		return Lineage{}, false
	}
	prefix := c.Ref
	prefix.Name = fakekit.String(c.After.Content(), "metadata", "generateName")
	o[prefix]++
	return Lineage{prefix, o[prefix]}, prefix.Name != ""
}

// AliasesFor returns the generated names that the given points of a simulated run mention. A real server generates
// other names, so a fault applies only if the engine sees its object under the simulated one.
func AliasesFor(simulated *engine.Trace, points []string) map[Lineage]string {
	targets := map[engine.Ref]bool{}
	for i := range simulated.Steps {
		if p := simulated.Steps[i].Point; slices.Contains(points, p.String()) {
			targets[engine.ParseKey(p.Kind, p.Object)] = true
		}
	}
	aliases, counts := map[Lineage]string{}, origins{}
	for i := range simulated.Steps {
		for _, c := range simulated.Steps[i].Changes {
			if origin, generated := counts.next(c); generated && targets[c.Ref] {
				aliases[origin] = c.Ref.Name
			}
		}
	}
	return aliases
}

// noteOrigin gives a new object its alias, if it has one.
func (a *ServerAPI) noteOrigin(c engine.Change) {
	if origin, generated := a.origins.next(c); generated && a.Aliases[origin] != "" {
		a.aliased[c.Ref] = a.Aliases[origin]
	}
}

// aliasOf returns the name under which the engine knows an object.
func (a *ServerAPI) aliasOf(ref engine.Ref) engine.Ref {
	if alias := a.aliased[ref]; alias != "" {
		ref.Name = alias
	}
	return ref
}

// withoutAlias is the inverse of aliasOf.
func (a *ServerAPI) withoutAlias(ref engine.Ref) engine.Ref {
	for actual := range a.aliased {
		if a.aliasOf(actual) == ref {
			return actual
		}
	}
	return ref
}
