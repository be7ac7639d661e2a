package values

import (
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A shape holds the values for one of Kubernetes' types or fields. Values are YAML, in which $NAME,
// $ID, $PORT and $NODEPORT stand for a name, a short suffix and ports that no other value has.
// $FIRST is the $NAME of the first value, and $STORAGE a volume size above the sample's.
type shape struct {
	// names are patterns for the field's name. If like is set, they count only for a field that has
	// no schema.
	names string
	// like is a value of the Go type. A schema has the shape if it has the properties in needs and
	// most of its properties are the type's.
	like  any
	needs string
	loose bool   // needs is enough
	list  bool   // the field is a list of like
	only  string // patterns that the field's name must match in any case
	under string // patterns that the parent's name must match
	next  string // a property that the parent must have
	was   string // patterns that the sample's value must match
	not   string // a property that the parent must not have

	values []string // without values, the field is skipped
	bad    []badValue
	with   string // a map of the siblings to set; null removes one

	own     bool // values from the repository may not work in the simulated cluster
	descend bool // the fields of the type are fields of their own
	extend  bool // values keep the sample's entries, on which other fields may depend
	mounts  bool // each item needs a volume
}

type badValue struct {
	reason delta.Flaw
	value  string
}

// shapeOf returns the shape of a site, or nil.
func shapeOf(s *site) *shape {
	if s.parent == nil || s.isItem() || len(s.node.enum) > 0 {
		return nil
	}
	for _, table := range [][]shape{typeShapes, fieldShapes} {
		for i := range table {
			if sh := &table[i]; sh.matches(s) && (len(sh.values) == 0 || slices.ContainsFunc(sh.values, func(v string) bool { return suits(s.node, v) })) {
				return sh
			}
		}
	}
	return nil
}

func (sh *shape) matches(s *site) bool {
	siblings := s.parent.node.props
	if sh.next != "" && siblings[sh.next] == nil || sh.not != "" && siblings[sh.not] != nil ||
		sh.only != "" && !named(s.name, sh.only) || sh.under != "" && !named(s.parent.name, sh.under) ||
		sh.was != "" && !named(asString(s.value), sh.was) {
		return false
	}
	if sh.like == nil {
		return named(s.name, sh.names) && (s.parent.node.values == nil || s.parent.node.inferred)
	}
	n := s.node
	if sh.list && n.items != nil {
		n = n.items
	} else if n.items != nil || sh.list && n.typ != "" || n.isScalar() {
		return false
	}
	if n.isOpaque() || n.inferred {
		return named(s.name, sh.names) && (!s.present || sh.list == (asList(s.value) != nil))
	}
	for name := range strings.FieldsSeq(sh.needs) {
		if n.props[name] == nil {
			return false
		}
	}
	known, theirs := 0, nodeOfType(sh.like).props
	for name := range theirs {
		if n.props[name] != nil {
			known++
		}
	}
	return sh.loose || 2*known > len(n.props)
}

// firstNodePort and nodePorts are the default range of node ports.
const firstNodePort, nodePorts = 30000, 2768

// templates caches the parsed values of shapes.
var templates sync.Map

// fill returns a value of a shape with its placeholders replaced by expand.
func fill(text string, expand func(string) string, port int64) any {
	parsed, ok := templates.Load(text)
	if !ok {
		parsed = parse(text)
		templates.Store(text, parsed)
	}
	var visit func(any) any
	visit = func(value any) any {
		switch v := value.(type) {
		case string:
			switch v {
			case "$PORT":
				return port
			case "$NODEPORT":
				return firstNodePort + port%nodePorts
			}
			return expand(v)
		case []any:
			out := []any{}
			for _, item := range v {
				out = append(out, visit(item))
			}
			return out
		case map[string]any:
			out := map[string]any{}
			for key, inner := range v {
				out[expand(key)] = visit(inner)
			}
			return out
		}
		return value
	}
	return visit(parsed)
}

var anyPlaceholder = strings.NewReplacer("$NAME", "x-1a", "$FIRST", "x-1a", "$ID", "1a", "$STORAGE", "1Gi")

// suits reports whether a value of a shape has the type of a schema and some of its fields.
func suits(n *node, text string) bool {
	value := n.fit(fill(text, anyPlaceholder.Replace, firstPort))
	return value != nil && n.each(value, func(n *node, v any) bool {
		return n != nil && (asMap(v) != nil && n.is("object") || n.acceptsShallow(v)) // shaped adds the required fields
	})
}

// fromShape returns the values of a site's shape.
func (g *generator) fromShape(s *site) (all []any) {
	for i, text := range s.shape.values {
		if value := g.shaped(s, text, i); value != nil {
			all = append(all, value)
		}
	}
	return all
}

// shaped returns one value of a site's shape, adapted to the schema and to the sample.
func (g *generator) shaped(s *site, text string, i int) any {
	value := s.node.fit(fill(text, func(t string) string { return g.names.expand(t, s, i) }, g.names.uniquePort(s, i%variants)))
	complete := func(at *site, m map[string]any) map[string]any {
		if at.node.goType {
			return m
		}
		for _, name := range at.node.required {
			if c := g.sites.field(at, name); c != nil && m[name] == nil && at.node.isRequired(name) {
				m[name] = g.least(c, i)
			}
		}
		return switchedOn(at.node, m)
	}
	if m := asMap(value); m != nil {
		if m = complete(s, m); s.shape.extend {
			return jsonobj.MergePatch(asMap(s.value), m)
		}
		return m
	}
	list := asList(value)
	for k, item := range list {
		if asMap(item) != nil {
			list[k] = complete(g.sites.child(s, delta.Segment{Item: true}), asMap(item))
		}
	}
	if list != nil && s.shape.extend {
		return slices.Concat(asList(s.value), slices.DeleteFunc(list, func(item any) bool { return collides(asList(s.value), item) }))
	}
	return value
}
