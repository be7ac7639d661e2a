package syntax

import (
	"iter"

	"go.yaml.in/yaml/v3"
)

// A Field declares one field of a mapping. The declaration drives parsing, the JSON schema, the
// reference documentation and serialization.
type Field struct {
	Name  string
	About string // a phrase that describes the field
	Type  string // a phrase that describes the value: "a duration like 61s"
	// Schema returns the JSON schema of the value.
	Schema func() Schema
	Read   func(*yaml.Node)
	// Write returns the value to serialize, and false if the field is to be omitted. Only the
	// fields of faults need it, because a search saves faults to files.
	Write func() (value any, there bool)
	// Text and Example are the longer description and the YAML example of a section of a scenario.
	Text, Example string
	// Inner returns the fields of the nested mapping, or of each item of the list.
	Inner func() Fields

	needed bool
}

// Needed marks the field as required.
func (f Field) Needed() Field {
	f.needed = true
	return f
}

// IsNeeded reports whether the field is required.
func (f Field) IsNeeded() bool { return f.needed }

// Fields lists the fields of a mapping in documentation order.
type Fields []Field

// Names returns the names of the fields.
func (f Fields) Names() []string {
	all := make([]string, len(f))
	for i := range f {
		all[i] = f[i].Name
	}
	return all
}

// Deep iterates over the fields and their nested fields, depth first.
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
		if f[i].Name == name {
			return &f[i]
		}
	}
	return nil
}

// Write returns the fields as a YAML mapping, without those that are omitted.
func (f Fields) Write() *yaml.Node {
	m := &yaml.Node{Kind: yaml.MappingNode}
	for _, field := range f {
		value, there := field.Write()
		if !there {
			continue
		}
		n := &yaml.Node{}
		if err := n.Encode(value); err != nil {
			panic("encoding a field as YAML: " + err.Error())
		}
		m.Content = append(m.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: field.Name}, n)
	}
	return m
}

// written returns a Write function that omits the field if it has the zero value.
func written[T comparable](to *T, value func(T) any) func() (any, bool) {
	return func() (any, bool) {
		var zero T
		return value(*to), *to != zero
	}
}

// Explained adds a longer description and an example to the field.
func (f Field) Explained(text, example string) Field {
	f.Text, f.Example = text, example
	return f
}

// Then adds a function that is called after the field is read.
func (f Field) Then(more func(*yaml.Node)) Field {
	read := f.Read
	f.Read = func(n *yaml.Node) {
		read(n)
		more(n)
	}
	return f
}

// Optional returns a field that distinguishes unset from zero: *to stays nil unless the field is
// set.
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
