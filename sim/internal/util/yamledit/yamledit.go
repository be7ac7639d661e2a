// Package yamledit changes a YAML document and keeps its comments and the order of its keys.
package yamledit

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// A Document is a YAML document whose root is a mapping.
type Document struct {
	Node yaml.Node
	Root *yaml.Node
}

// Parse reads the first document of text. A scenario or project file gets the current keywords.
func Parse(text []byte) (*Document, error) {
	var d Document
	if err := yaml.Unmarshal(text, &d.Node); err != nil {
		return nil, err
	}
	if len(d.Node.Content) == 0 || resolve(d.Node.Content[0]).Kind != yaml.MappingNode {
		return nil, errors.New("expected a YAML mapping")
	}
	d.Root = resolve(d.Node.Content[0])
	migrate.Keywords(d.Root) // loading the file reports a conflict
	return &d, nil
}

// Bytes encodes the document with an indent of two spaces.
func (d *Document) Bytes() ([]byte, error) {
	var out bytes.Buffer
	e := yaml.NewEncoder(&out)
	e.SetIndent(2)
	err := errors.Join(e.Encode(&d.Node), e.Close())
	return out.Bytes(), err
}

// resolve follows an alias.
func resolve(n *yaml.Node) *yaml.Node {
	if n != nil && n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// Field returns the value of a mapping's field, or nil. m may be nil.
func Field(m *yaml.Node, name string) *yaml.Node {
	if i := position(m, name); i >= 0 {
		return resolve(m.Content[i+1])
	}
	return nil
}

// Text returns the value of a scalar field, or "".
func Text(m *yaml.Node, name string) string {
	if n := Field(resolve(m), name); n != nil {
		return n.Value
	}
	return ""
}

// Items returns the items of a field that is a list, or none. m may be nil.
func Items(m *yaml.Node, name string) []*yaml.Node {
	if n := Field(m, name); n != nil {
		return n.Content
	}
	return nil
}

func position(m *yaml.Node, name string) int {
	for i := 0; m != nil && i+1 < len(m.Content); i += 2 {
		if m.Content[i].Value == name {
			return i
		}
	}
	return -1
}

// Set sets a field. A new field is inserted before the field named before, or at the end.
func Set(m *yaml.Node, name string, value any, before string) {
	v := &yaml.Node{}
	if err := v.Encode(value); err != nil {
		panic(fmt.Sprintf("a plain value cannot be encoded as YAML: %v", err))
	}
	quoteMergeKeys(v)
	if i := position(m, name); i >= 0 {
		m.Content[i+1] = v
		return
	}
	at := position(m, before)
	if at < 0 {
		at = len(m.Content)
	}
	m.Content = slices.Insert(m.Content, at, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: name}, v)
}

// quoteMergeKeys keeps the text "<<" a text. The encoder writes it without quotes, which makes it a merge key.
func quoteMergeKeys(n *yaml.Node) {
	if n.Tag == "!!merge" {
		n.Tag, n.Style = "!!str", yaml.DoubleQuotedStyle
	}
	for _, child := range n.Content {
		quoteMergeKeys(child)
	}
}

// Append appends items to a list field, and creates the field as Set does. It deletes the field
// if the list is empty afterwards.
func Append(m *yaml.Node, name string, items any, before string) {
	old := Field(m, name)
	Set(m, name, items, before)
	if list := Field(m, name); old != nil {
		list.Content = slices.Concat(old.Content, list.Content)
	}
	if len(Field(m, name).Content) == 0 {
		Delete(m, name)
	}
}

// Delete deletes a field if it exists.
func Delete(m *yaml.Node, name string) {
	if i := position(m, name); i >= 0 {
		m.Content = slices.Delete(m.Content, i, i+2)
	}
}

// Remove removes the items with the given indexes from a list, which may be nil.
func Remove(list *yaml.Node, indexes []int) {
	if list == nil || len(indexes) == 0 {
		return
	}
	var kept []*yaml.Node
	for i, n := range list.Content {
		if !slices.Contains(indexes, i) {
			kept = append(kept, n)
		}
	}
	list.Content = kept
}

// Comment turns text into comment lines. Every character that ends a line in YAML starts a new
// comment line, so that the text cannot add keys to the document.
func Comment(text string) string {
	var b strings.Builder
	for line := range strings.SplitSeq(lineBreaks.Replace(text), "\n") {
		b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
	}
	return b.String()
}

var lineBreaks = strings.NewReplacer("\r", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n")

// Update gives n the value of want. It keeps the comments of the keys and items that remain.
func Update(n, want *yaml.Node) {
	if n.Kind != want.Kind || n.Kind == yaml.ScalarNode {
		n.Kind, n.Tag, n.Value, n.Style, n.Content, n.Alias = want.Kind, want.Tag, want.Value, want.Style, want.Content, nil
		return
	}
	content := slices.Clone(want.Content)
	for i, item := range content {
		if n.Kind == yaml.SequenceNode {
			if at := slices.IndexFunc(n.Content, func(old *yaml.Node) bool { return old.Kind == yaml.ScalarNode && old.Value == item.Value }); at >= 0 {
				content[i] = n.Content[at]
			}
		} else if at := position(n, item.Value); i%2 == 0 && at >= 0 {
			Update(n.Content[at+1], want.Content[i+1])
			content[i], content[i+1] = n.Content[at], n.Content[at+1]
		}
	}
	n.Content = content
}

// Expand replaces every alias below n with what it refers to, so that any part can then be removed.
func Expand(n *yaml.Node) {
	n.Anchor = ""
	for i, child := range n.Content {
		if n.Content[i] = resolve(child); child.Kind != yaml.AliasNode {
			Expand(child)
		}
	}
}
