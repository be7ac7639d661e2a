package syntax

import (
	"iter"
	"slices"

	"go.yaml.in/yaml/v3"
)

// A Field is one field of a mapping. It is declared once: reading, the JSON
// schema, the reference and writing back come from that.
type Field struct {
	Name  string
	About string // for people: what it means, half a sentence
	Type  string // for people: "a duration like 61s"
	// Schema describes the value to editors.
	Schema func() Schema
	Read   func(*yaml.Node)
	// Write is the value for YAML; there is false if the field is left out. Only
	// fields of faults have it: those a search writes.
	Write func() (value any, there bool)
	// Text and Example are for parts of a scenario, of which there is more to say: some
	// sentences, and YAML as it stands in a file.
	Text, Example string
	// Inner are the fields of the mapping that it holds, or of each in its list.
	Inner func() Fields

	needed  bool
	aliases []string
}

// Formerly adds hidden aliases: earlier names of the field that files may still use.
func (f Field) Formerly(names ...string) Field {
	f.aliases = slices.Concat(f.aliases, names)
	return f
}

// Aliases returns the earlier names of the field.
func (f Field) Aliases() []string { return f.aliases }

// IsNamed reports whether name is the name of the field or one of its aliases.
func (f Field) IsNamed(name string) bool { return f.Name == name || slices.Contains(f.aliases, name) }

// Needed demands that the field is there.
func (f Field) Needed() Field {
	f.needed = true
	return f
}

// IsNeeded says whether the field must be there.
func (f Field) IsNeeded() bool { return f.needed }

// Fields are those of a mapping, in the order in which people read them.
type Fields []Field

// Names are the names of the fields.
func (f Fields) Names() []string {
	all := make([]string, len(f))
	for i := range f {
		all[i] = f[i].Name
	}
	return all
}

// Deep are the fields, each before those of the mapping that it holds.
func (f Fields) Deep() iter.Seq[Field] {
	return func(yield func(Field) bool) { f.walk(yield) }
}

func (f Fields) walk(yield func(Field) bool) bool {
	for _, field := range f {
		if !yield(field) || field.Inner != nil && !field.Inner().walk(yield) {
			return false
		}
	}
	return true
}

func (f Fields) find(name string) *Field {
	for i := range f {
		if f[i].IsNamed(name) {
			return &f[i]
		}
	}
	return nil
}

// Write is the mapping as YAML, without the fields that are left out.
func (f Fields) Write() *yaml.Node {
	m := &yaml.Node{Kind: yaml.MappingNode}
	for _, field := range f {
		value, there := field.Write()
		if !there {
			continue
		}
		n := &yaml.Node{}
		if err := n.Encode(value); err != nil {
			panic("a plain value became no YAML: " + err.Error())
		}
		m.Content = append(m.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: field.Name}, n)
	}
	return m
}

// written is what Write of a field gives whose zero value means that it is not
// there.
func written[T comparable](to *T, value func(T) any) func() (any, bool) {
	return func() (any, bool) {
		var zero T
		return value(*to), *to != zero
	}
}

// Explained adds what there is to say of a part of a scenario, and an example.
func (f Field) Explained(text, example string) Field {
	f.Text, f.Example = text, example
	return f
}

// Then does more once the field was read.
func (f Field) Then(more func(*yaml.Node)) Field {
	read := f.Read
	f.Read = func(n *yaml.Node) {
		read(n)
		more(n)
	}
	return f
}

// Optional is a field of which it matters whether it is there: then to points to
// its value.
func Optional[T any](to **T, field func(*T) Field) Field {
	value := new(T)
	f := field(value)
	read := f.Read
	f.Read = func(n *yaml.Node) {
		*to = value
		read(n)
	}
	return f
}
