package values

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// MissingImage is the image that bad values use. The kubelet never pulls from its registry.
const MissingImage = "registry.invalid/missing:1"

var missingReasons = map[string]delta.Flaw{"Secret": delta.NoSuchSecret, "ConfigMap": delta.NoSuchConfig, "StorageClass": delta.NoSuchStorage}

// bad returns the values of a site that the API server accepts but that cannot work, such as an image that does
// not exist. It returns at most one value for each delta.Flaw.
func (g *generator) bad(s *site) (all []delta.Bad) {
	add := func(reason delta.Flaw, value any, missing string) {
		if slices.ContainsFunc(all, func(b delta.Bad) bool { return b.Reason == reason || reflect.DeepEqual(b.Value, value) }) {
			return
		}
		if c := g.change(s, value, false); c != nil {
			c.Objects = slices.DeleteFunc(c.Objects, func(o map[string]any) bool { return nameOf(o) == missing })
			all = append(all, delta.Bad{FieldChange: *c, Reason: reason})
		}
	}
	if s.shape != nil {
		for _, b := range s.shape.bad {
			add(b.reason, g.shaped(s, b.value, 0), "")
		}
	}
	if named(s.name, imageNames) && s.node.typ == "string" {
		add(delta.NoSuchImage, MissingImage, "")
	}
	if len(g.sites.steps(s)) > 0 || len(s.node.enum) > 0 || s.key != nil { // a struct gets no bad reference, because its fields do
		return all
	}
	missing := "missing-" + g.names.suffix(s, 0)
	for _, c := range g.candidatesOf(s) {
		for _, r := range g.refs.newReferences(delta.FieldChange{Path: s.path, Value: c.value}) {
			if value, found := renamed(c.value, r.name, missing); found && !named(r.field, "*pull*") { // pods start without a pull Secret
				add(cmp.Or(missingReasons[r.kind], delta.NoSuchReferent), value, missing)
			}
		}
	}
	if len(all) == 0 && s.namesUnknown() && !named(s.name, "kind group apiGroup apiVersion") {
		add(delta.NoSuchReferent, missing, missing)
		add(delta.NoSuchReferent, append(slices.Clip(asList(s.value)), missing), missing)
	}
	return all
}

// renamed returns a value with one string replaced by another, and whether it had that string.
func renamed(value any, from, to string) (out any, found bool) {
	out = jsonobj.MapLeaves(value, func(leaf any) any {
		if leaf == from {
			found = true
			return to
		}
		return leaf
	})
	return out, found
}
