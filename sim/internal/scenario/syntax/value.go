package syntax

import (
	"math"
	"slices"

	"go.yaml.in/yaml/v3"
)

// value decodes a node to the types that apimachinery uses for JSON: string-keyed maps, lists,
// int64, float64, bool, string and nil. Timestamps and YAML 1.1 booleans such as "yes" and "off"
// stay strings.
func (r *Reader) value(n *yaml.Node) any {
	n = resolve(n)
	switch n.Kind {
	case yaml.MappingNode:
		m := map[string]any{}
		for _, e := range r.pairs(n) {
			m[e.Key.Value] = r.value(e.Value)
		}
		return m
	case yaml.SequenceNode:
		list := make([]any, 0, len(n.Content))
		for _, item := range n.Content {
			list = append(list, r.value(item))
		}
		return list
	}
	return r.scalar(n)
}

func (r *Reader) scalar(n *yaml.Node) any {
	var v any
	tag := n.ShortTag()
	if tag == "!!str" || tag == "!!timestamp" {
		return n.Value
	}
	if !slices.Contains([]string{"!!null", "!!bool", "!!int", "!!float"}, tag) || n.Decode(&v) != nil {
		r.Errorf(r.Pos(n), "expected a JSON value, found %q with the tag %s", n.Value, tag)
		return nil
	}
	switch v := v.(type) {
	case int:
		return int64(v)
	case uint64:
		return float64(v) // apimachinery does the same for numbers that overflow int64
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			r.Errorf(r.Pos(n), "expected a JSON value, found the number %s", n.Value)
			return nil
		}
	}
	return v
}

// tree decodes a mapping node. It returns nil after reporting an error.
func (r *Reader) tree(n *yaml.Node, what string) map[string]any {
	at := r.Pos(n)
	if n = resolve(n); n.Kind != yaml.MappingNode {
		r.Errorf(at, "%s: expected a mapping, found %s", what, Describe(n))
		return nil
	}
	return r.value(n).(map[string]any)
}

// Value returns a field for any value, decoded as JSON.
func (r *Reader) Value(name, about string, to *any) Field {
	return Field{
		Name: name, About: about, Type: "any value",
		Schema: func() Schema { return Schema{} },
		Read:   func(n *yaml.Node) { *to = r.value(n) },
	}
}
