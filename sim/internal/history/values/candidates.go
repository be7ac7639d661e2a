package values

import (
	"maps"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A candidate is a value that the schema of a site accepts.
type candidate struct {
	value  any
	source delta.ValueSource
}

const (
	// variants is how many distinct values are generated for a site.
	variants = 3
	// maxEntries limits the length of a generated list or map.
	maxEntries = 8
	// firstPort and portRange keep generated ports clear of usual ones and of node ports.
	firstPort, portRange = 12000, 18000
)

// candidatesOf returns the distinct good values of a site, the best first. The sample's own value may be among
// them.
func (g *generator) candidatesOf(s *site) []candidate {
	if s == nil {
		return nil
	}
	if s.generated || len(s.path) > maxSchemaDepth || s.isRecursive() {
		return s.candidates
	}
	s.generated = true
	add := func(source delta.ValueSource, values []any) {
		for _, v := range values {
			known := func(c candidate) bool { return reflect.DeepEqual(c.value, v) }
			if v != nil && s.node.accepts(v) && !slices.ContainsFunc(s.candidates, known) {
				s.candidates = append(s.candidates, candidate{v, source})
			}
		}
	}
	if s.shape == nil || !s.shape.own && len(s.shape.values) > 0 {
		add(delta.FromRepository, g.fromRepository(s))
	}
	switch {
	case s.key != nil:
		add(delta.FromCode, s.key.candidates())
	case s.shape != nil:
		add(delta.FromShape, g.fromShape(s))
	case len(s.node.enum) > 0:
		add(delta.FromType, slices.DeleteFunc(slices.Clone(s.node.enum), func(v any) bool { return v == "" }))
	case s.node.isScalar():
		add(delta.FromDescription, g.fromDescription(s))
		add(delta.FromType, g.scalars(s))
		if len(s.candidates) < 2 && s.node.typ == "string" {
			add(delta.FromType, matching(s.node))
		}
	case s.node.items != nil:
		add(delta.FromType, g.lists(s))
	case s.node.values != nil:
		add(delta.FromType, g.mapValues(s))
	case s.node.isStruct():
		add(delta.FromType, g.structs(s))
	case s.node.typ == "object" && !s.node.open: // an empty struct, whose presence is a switch
		add(delta.FromType, []any{map[string]any{}})
	}
	return s.candidates
}

// nth returns the ith candidate of a site, or its last one, or nil if it has none.
func (g *generator) nth(s *site, i int) any {
	all := g.candidatesOf(s)
	if len(all) == 0 {
		return nil
	}
	return all[min(i, len(all)-1)].value
}

// required returns the ith struct that has only the required fields of s.
func (g *generator) required(s *site, i int) map[string]any {
	out := map[string]any{}
	for _, name := range s.node.required {
		if c := g.sites.field(s, name); c != nil && s.node.isRequired(name) {
			if v := g.least(c, i); v != nil {
				out[name] = v
			}
		}
	}
	if len(s.node.choices) > 0 {
		for _, name := range s.node.choices[0] {
			if c := g.sites.field(s, name); c != nil && !c.isRecursive() {
				c.enable(out)
				out[name] = g.least(c, i)
			}
		}
		maps.DeleteFunc(out, func(_ string, v any) bool { return v == nil })
	}
	return out
}

// least returns the ith good value of a site with as little content as possible: a struct gets only the fields
// that are required or that identify it.
func (g *generator) least(s *site, i int) any {
	if s.shape == nil && s.node.isStruct() && !s.node.complex && s.node.limits == nil && !s.isRecursive() {
		return g.identified(s, g.required(s, i), i)
	}
	if v := g.nth(s, i); v != nil || !s.node.isOpaque() {
		return v
	}
	return map[string]any{}
}

// minimalOf returns the value for Field.Minimal, or nil.
func (g *generator) minimalOf(s *site) any {
	switch {
	case s.node.isStruct() || s.node.isOpaque() && s.shape != nil && !s.shape.list:
		return g.required(s, 0)
	case s.node.items != nil && s.node.items.isStruct() && (s.shape == nil || !s.shape.mounts):
		item := g.required(g.sites.child(s, delta.Segment{Item: true}), 0)
		if s.shape != nil {
			for name := range item {
				if all := asList(g.nth(s, 0)); len(all) > 0 && asMap(all[len(all)-1])[name] != nil {
					item[name] = asMap(all[len(all)-1])[name]
				}
			}
		}
		return []any{item}
	}
	return nil
}

// seed returns the value with which a missing struct is created when one of its fields is set.
func (g *generator) seed(s *site) any {
	if inherited := g.inherited(s); inherited != nil {
		return inherited
	}
	switch {
	case s.shape != nil && s.shape.descend:
		return g.shaped(s, s.shape.values[0], 0)
	case s.node.isStruct():
		return g.identified(s, g.required(s, 0), 0)
	}
	return nil
}

// inherited returns the part of a shape's value that lies at s, if the sample lacks the enclosing field that has
// the shape. For example, a claim template that is created to set its storageClassName also gets the shape's
// accessModes and resources, without which the claim would be invalid.
func (g *generator) inherited(s *site) any {
	var whole any
	switch p := s.parent; {
	case p == nil || p.present && entries(p.value) > 0:
	case p.shape != nil && p.shape.descend:
		whole = g.shaped(p, p.shape.values[0], 0)
	default:
		whole = g.inherited(p)
	}
	if whole == nil {
		return nil
	}
	part, _ := s.path[len(s.path)-1].Get(whole)
	return part
}

// identified adds the fields that identify a list item or a reference, such as name and key. Schemas often leave
// these fields optional, although the value is useless without them.
func (g *generator) identified(s *site, value map[string]any, i int) map[string]any {
	if s.node.props["name"] == nil || !s.isItem() && !g.refs.isReference(s) {
		return value
	}
	for _, name := range []string{"kind", "group", "apiGroup", "apiVersion"} {
		if given := asMap(s.value)[name]; given != nil {
			value = jsonobj.WithKey(value, name, given)
		}
	}
	for _, name := range []string{"name", "key"} {
		if s.node.props[name] != nil && value[name] == nil {
			if v := g.nth(g.sites.field(s, name), i); v != nil {
				value = jsonobj.WithKey(value, name, v)
			}
		}
	}
	return value
}

// maxOptional is how many optional fields structs tries.
const maxOptional = 4

// structs returns values for a struct. Each starts from the sample's struct, or else from a minimal struct with
// its field enabled set. Unless the minimal structs already differ, each value sets one more optional field.
func (g *generator) structs(s *site) (all []any) {
	edit := s.present && !s.isItem() && !g.refs.isReference(s)
	base := func(i int) map[string]any {
		if edit {
			return asMap(s.value)
		}
		return jsonobj.MergePatch(asMap(g.inherited(s)), g.identified(s, g.required(s, i), i))
	}
	if !edit {
		for i := 0; i < variants && len(base(i)) > 0; i++ {
			all = append(all, switchedOn(s.node, base(i)))
		}
		if len(all) > 1 && !reflect.DeepEqual(all[0], all[1]) && !s.node.complex {
			return all
		}
	}
	tried := 0
	for _, c := range g.optional(s) {
		before := len(all)
		for i := range min(2, len(g.candidatesOf(c))) {
			needed := map[string]any{}
			g.choose(c, needed)
			c.enable(needed)
			needed[c.name] = g.nth(c, i)
			all = append(all, jsonobj.WithKey(jsonobj.MergePatch(base(i), needed), c.name, needed[c.name]))
		}
		if len(all) > before {
			tried++
		}
		if tried == maxOptional {
			break
		}
	}
	return all
}

// optional returns fields of a struct that can be set on their own, scalars first.
func (g *generator) optional(s *site) (all []*site) {
	for _, scalar := range []bool{true, false} {
		for _, name := range s.node.names {
			if len(all) == 2*maxOptional {
				return all
			}
			if s.node.props[name].isScalar() != scalar || isBookkeeping(s, name) || !scalar && len(s.path) >= maxDepth {
				continue
			}
			if c := g.sites.field(s, name); !c.isRecursive() && (c.shape == nil || c.shape.with == "" && !c.shape.mounts && len(c.shape.values) > 0) {
				all = append(all, c)
			}
		}
	}
	return all
}

// switchedOn sets "enabled" in a struct that has this field and leaves it out.
func switchedOn(n *node, value map[string]any) map[string]any {
	for _, name := range n.switches {
		if named(name, "enable enabled") && value[name] == nil {
			value = jsonobj.WithKey(value, name, true)
		}
	}
	return value
}

// lists returns lists with as few items as the schema allows, but at least one.
func (g *generator) lists(s *site) (all []any) {
	items := g.candidatesOf(g.sites.child(s, delta.Segment{Item: true}))
	length := int(min(maxEntries, max(1, s.node.limit("minItems", 1))))
	for first := range items {
		var list []any
		for i := range length {
			list = append(list, items[(first+i)%len(items)].value)
		}
		all = append(all, list)
	}
	return all
}

// mapValues returns values for a map. The first two maps have the same keys, so that a history can change the
// value of an entry. The third map has another key.
func (g *generator) mapValues(s *site) (all []any) {
	key := g.sites.firstKey(s)
	values := g.sites.field(s, key)
	for i := 0; i < variants && g.nth(values, i) != nil; i++ {
		m := map[string]any{}
		for k := range int(min(maxEntries, max(1, s.node.limit("minProperties", 1)))) {
			if k += i / 2; k == 0 {
				m[key] = g.nth(values, i)
			} else {
				m[g.names.uniqueName(s, k)] = g.nth(values, i)
			}
		}
		all = append(all, m)
	}
	return all
}
