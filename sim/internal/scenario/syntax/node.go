package syntax

import (
	"fmt"
	"slices"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// Pos returns the position of a node.
func (r *Reader) Pos(n *yaml.Node) Pos {
	return Pos{File: r.file, Line: max(1, n.Line), Column: max(1, n.Column)}
}

// resolve follows YAML aliases to their target.
func resolve(n *yaml.Node) *yaml.Node {
	for n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	return n
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

// Describe describes a node for the "found ..." part of an error message.
func Describe(n *yaml.Node) string {
	switch {
	case n.Kind == yaml.MappingNode:
		return "a mapping"
	case n.Kind == yaml.SequenceNode:
		return "a list"
	case isNull(n):
		return "nothing"
	case n.ShortTag() == "!!int" || n.ShortTag() == "!!float":
		return "the number " + n.Value
	case n.ShortTag() == "!!bool":
		return n.Value
	case utf8.RuneCountInString(n.Value) > longestQuote:
		return fmt.Sprintf("the text %.*q...", longestQuote, n.Value)
	}
	return fmt.Sprintf("the text %q", n.Value)
}

// longestQuote is how many characters of a text an error shows. A whole file that is not YAML often parses as one text.
const longestQuote = 80

// A Pair is one field of a mapping.
type Pair struct{ Key, Value *yaml.Node }

// pairs returns the fields of a mapping in order, followed by those merged with "<<" that it does
// not override. It reports keys that are not strings or are duplicates.
func (r *Reader) pairs(n *yaml.Node) []Pair {
	first := map[string]*yaml.Node{}
	var all, merged []Pair
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := resolve(n.Content[i]), resolve(n.Content[i+1])
		switch {
		case key.Kind == yaml.ScalarNode && key.ShortTag() == "!!merge":
			merged = append(merged, r.merged(value)...)
		case key.Kind != yaml.ScalarNode || key.ShortTag() != "!!str" && key.ShortTag() != "!!timestamp":
			r.Errorf(r.Pos(n.Content[i]), "expected text as the name of a field, found %s", Describe(key))
		case first[key.Value] != nil:
			r.Errorf(r.Pos(n.Content[i]), "field %q appears twice: first on line %d", key.Value, first[key.Value].Line)
		default:
			first[key.Value] = key
			all = append(all, Pair{key, value})
		}
	}
	for _, e := range merged {
		if first[e.Key.Value] == nil {
			first[e.Key.Value] = e.Key
			all = append(all, e)
		}
	}
	return all
}

// NameOf returns the key of a pair with its position.
func (r *Reader) NameOf(p Pair) Name { return Name{p.Key.Value, r.Pos(p.Key)} }

// ReadPairs reads a mapping with arbitrary keys. If n is not a mapping, it reports an error and ok
// is false.
func (r *Reader) ReadPairs(n *yaml.Node, what, expected string) (all []Pair, ok bool) {
	at := r.Pos(n)
	if n = resolve(n); n.Kind != yaml.MappingNode {
		r.Errorf(at, "%s: expected %s, found %s", what, expected, Describe(n))
		return nil, false
	}
	return r.pairs(n), true
}

// merged returns the fields that a "<<" merges from a mapping or a list of mappings. Earlier
// mappings take precedence.
func (r *Reader) merged(n *yaml.Node) []Pair {
	switch n.Kind {
	case yaml.MappingNode:
		return r.pairs(n)
	case yaml.SequenceNode:
		var all []Pair
		for _, item := range n.Content {
			if item = resolve(item); item.Kind == yaml.MappingNode {
				all = append(all, r.pairs(item)...)
			} else {
				r.Errorf(r.Pos(item), "expected a mapping to merge, found %s", Describe(item))
			}
		}
		return all
	}
	r.Errorf(r.Pos(n), "expected a mapping to merge, found %s", Describe(n))
	return nil
}

// maxAliased limits the total number of nodes that the aliases of a file expand to. A few lines of
// nested aliases can expand to billions.
const maxAliased = 100_000

// aliasesAreSmall rejects recursive aliases and aliases that expand to more than maxAliased nodes,
// so that later code can follow aliases safely.
func (r *Reader) aliasesAreSmall() bool {
	aliased := 0
	// outer is the outermost alias that leads to n, if any, and open lists the anchors being
	// expanded.
	var small func(n, outer *yaml.Node, open []*yaml.Node) bool
	small = func(n, outer *yaml.Node, open []*yaml.Node) bool {
		if n.Kind == yaml.AliasNode {
			if slices.Contains(open, n.Alias) {
				r.Errorf(r.Pos(n), "the alias *%s is used inside its own anchor", n.Value)
				return false
			}
			if outer == nil {
				outer = n
			}
			open, n = append(open, n.Alias), n.Alias
		}
		if outer != nil {
			aliased++
		}
		if aliased > maxAliased {
			r.Errorf(r.Pos(outer), "the alias *%s expands the file's aliases to more than %d values", outer.Value, maxAliased)
			return false
		}
		return !slices.ContainsFunc(n.Content, func(child *yaml.Node) bool { return !small(child, outer, open) })
	}
	return small(r.Root, nil, nil)
}
