package scenario

import (
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// overlay applies patch to base as a JSON merge patch: mappings merge, null removes a field, and any other value replaces
// the old one. Unlike jsonobj.MergePatch, it keeps the positions. base may be nil.
func overlay(base, patch *yaml.Node) *yaml.Node {
	if patch.Kind != yaml.MappingNode {
		return patch
	}
	merged := *patch
	merged.Content, merged.Style = nil, 0
	if base == nil || base.Kind != yaml.MappingNode {
		base = &yaml.Node{}
	}
	for pair := range slices.Chunk(base.Content, 2) {
		if yamledit.Field(patch, pair[0].Value) == nil {
			merged.Content = append(merged.Content, pair...)
		}
	}
	for pair := range slices.Chunk(patch.Content, 2) {
		if pair[1].ShortTag() != "!!null" {
			merged.Content = append(merged.Content, pair[0], overlay(yamledit.Field(base, pair[0].Value), pair[1]))
		}
	}
	return &merged
}

// placed gives a node of another file, and all below it, the position of the node that refers to it.
func placed(n, at *yaml.Node) *yaml.Node {
	n.Line, n.Column = at.Line, at.Column
	for _, child := range n.Content {
		placed(child, at)
	}
	return n
}

func textNode(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
}

// listIn returns a list field for editing, and adds the field if it is missing. A value of another type stays as it is, for
// the reader to report.
func listIn(m *yaml.Node, field string) *yaml.Node {
	list := placed(&yaml.Node{Kind: yaml.SequenceNode}, m)
	if own := yamledit.Field(m, field); own == nil {
		m.Content = append(m.Content, placed(textNode(field), m), list)
	} else if own.Kind == yaml.SequenceNode {
		return own
	}
	return list
}

func itemsIn(m *yaml.Node, field string) []*yaml.Node {
	if list := yamledit.Field(m, field); list != nil && list.Kind == yaml.SequenceNode {
		return list.Content
	}
	return nil
}

// oneOrMore returns the items of a list that has any, or else the node itself, which may be nil.
func oneOrMore(n *yaml.Node) []*yaml.Node {
	switch {
	case n == nil:
		return nil
	case n.Kind == yaml.SequenceNode && len(n.Content) > 0:
		return n.Content
	}
	return []*yaml.Node{n}
}
