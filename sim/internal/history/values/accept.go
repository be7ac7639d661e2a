package values

import (
	"math"
	"reflect"
	"slices"
	"unicode/utf8"

	"k8s.io/kube-openapi/pkg/validation/strfmt"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// accepts reports whether a value meets the constraints of a schema that are cheap to check, and
// has no unknown field. The time depends on the size of the value, not on that of the schema.
func (n *node) accepts(value any) bool {
	return n.each(value, func(n *node, value any) bool { return n != nil && n.acceptsShallow(value) })
}

// decides reports whether the method accepts checks every constraint on a value. If it does not, as with a CEL
// rule, only the API server can validate the value.
func (n *node) decides(value any) bool {
	return n.each(value, func(n *node, _ any) bool { return n != nil && !n.complex })
}

// each reports whether test holds for a value and for every part of the value. test gets each part with its
// schema. The schema of an unknown field is nil, and test must return false for it.
func (n *node) each(value any, test func(*node, any) bool) bool {
	if !test(n, value) {
		return false
	}
	for key, inner := range asMap(value) {
		if !n.child(delta.Segment{Key: key}).each(inner, test) {
			return false
		}
	}
	return !slices.ContainsFunc(asList(value), func(item any) bool { return !n.child(delta.Segment{Item: true}).each(item, test) })
}

func (n *node) within(low, high string, size float64) bool {
	return size >= n.limit(low, math.Inf(-1)) && size <= n.limit(high, math.Inf(1))
}

func (n *node) is(typ string) bool { return n.typ == typ || n.typ == "" && !n.intOrString }

func (n *node) acceptsShallow(value any) bool {
	if len(n.enum) > 0 && !contains(n.enum, value) {
		return false
	}
	switch v := value.(type) {
	case bool:
		return n.is("boolean")
	case int64:
		fits := n.format != "int32" || v == int64(int32(v))
		return (n.is("integer") || n.typ == "number" || n.intOrString) && fits && n.within("minimum", "maximum", float64(v))
	case float64:
		return n.is("number") && n.within("minimum", "maximum", v)
	case string:
		return (n.is("string") || n.intOrString) && n.acceptsString(v)
	case []any:
		return n.is("array") && n.within("minItems", "maxItems", float64(len(v))) && n.distinct(v)
	case map[string]any:
		lacks := func(name string) bool { return v[name] == nil && n.isRequired(name) }
		return n.is("object") && n.within("minProperties", "maxProperties", float64(len(v))) && (n.goType || !slices.ContainsFunc(n.required, lacks))
	}
	return false
}

func (n *node) acceptsString(s string) bool {
	if n.compiled != nil && n.compiled() != nil && !n.compiled().MatchString(s) {
		return false
	}
	if n.format != "" && strfmt.Default.ContainsName(n.format) && !strfmt.Default.Validates(n.format, s) {
		return false
	}
	return n.within("minLength", "maxLength", float64(utf8.RuneCountInString(s)))
}

// distinct reports whether no two items of a list have the same identity in a set or a map list.
func (n *node) distinct(list []any) bool {
	if !n.unique {
		return true
	}
	for i, item := range list {
		same := func(other any) bool {
			if len(n.listKeys) == 0 {
				return reflect.DeepEqual(item, other)
			}
			return !slices.ContainsFunc(n.listKeys, func(key string) bool {
				a, b := asMap(item)[key], asMap(other)[key]
				return a != nil && b != nil && !reflect.DeepEqual(a, b) // a missing key may default to the other's value
			})
		}
		if slices.ContainsFunc(list[:i], same) {
			return false
		}
	}
	return true
}

// fit returns a value without the keys that the schema lacks, or nil if nothing is left of it.
// Operators often copy a Kubernetes type and leave out some of its fields.
func (n *node) fit(value any) any {
	if n == nil {
		return nil
	}
	if entries(value) == 0 {
		return value
	}
	var list []any
	for _, item := range asList(value) {
		if item = n.child(delta.Segment{Item: true}).fit(item); item != nil {
			list = append(list, item)
		}
	}
	m := map[string]any{}
	for key, inner := range asMap(value) {
		if inner = n.child(delta.Segment{Key: key}).fit(inner); inner != nil {
			m[key] = inner
		}
	}
	switch {
	case len(list) > 0:
		return list
	case len(m) > 0:
		return m
	}
	return nil
}
