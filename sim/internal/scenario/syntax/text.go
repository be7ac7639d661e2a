package syntax

import (
	"math"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"
)

// ReadText reads a non-empty string. It returns an empty name after reporting an error.
func (r *Reader) ReadText(n *yaml.Node, what string) Name {
	name := Name{Pos: r.Pos(n)}
	n = resolve(n)
	isText := n.Kind == yaml.ScalarNode && (n.ShortTag() == "!!str" || n.ShortTag() == "!!timestamp")
	switch {
	case !isText:
		r.Errorf(name.Pos, "%s: expected text, found %s", what, Describe(n))
	case n.Value == "":
		r.Errorf(name.Pos, "%s: expected text, found an empty string", what)
	case what == "name" && strings.ContainsFunc(n.Value, unicode.IsControl):
		r.Errorf(name.Pos, "name: expected a line of text, found %q", n.Value)
	default:
		name.Text = n.Value
	}
	return name
}

// Name returns a string field that calls then with the value and its position.
func (r *Reader) Name(name, about string, to *string, then func(Name)) Field {
	return Field{
		Name: name, About: about, Type: "text", Schema: textSchema,
		Read: func(n *yaml.Node) {
			text := r.ReadText(n, name)
			*to = text.Text
			then(text)
		},
		Write: written(to, func(s string) any { return s }),
	}
}

// Text returns a field for a non-empty string.
func (r *Reader) Text(name, about string, to *string) Field {
	return r.Name(name, about, to, func(Name) {})
}

// AnyText returns a field for a string that may be empty.
func (r *Reader) AnyText(name, about string, to *string) Field {
	f := r.Text(name, about, to)
	f.Schema = func() Schema { return Schema{"type": "string"} }
	f.Read = func(n *yaml.Node) { *to = r.readAnyText(n, name) }
	return f
}

// Description is the field "description": free text that may be empty or have no value.
func (r *Reader) Description(about string, to *string) Field {
	f := r.AnyText("description", about, to)
	f.Schema = func() Schema { return Schema{"type": []string{"string", "null"}} }
	read := f.Read
	f.Read = func(n *yaml.Node) {
		if !isNull(resolve(n)) {
			read(n)
		}
	}
	return f
}

func (r *Reader) readAnyText(n *yaml.Node, what string) string {
	if of := resolve(n); of.ShortTag() == "!!str" && of.Value == "" {
		return ""
	}
	return r.ReadText(n, what).Text
}

// OneOf returns a field whose value is one of words.
func (r *Reader) OneOf(name, about string, to *string, words ...string) Field {
	return r.Word(name, about, name, to, words)
}

// Word is like OneOf, but errors refer to the value as what.
func (r *Reader) Word(name, about, what string, to *string, words []string) Field {
	f := r.Name(name, about, to, func(n Name) { r.IsOneOf(n, what, words) })
	f.Type = Either(words)
	f.Schema = func() Schema { return Words(words) }
	return f
}

// ReadTexts reads a list of distinct strings.
func (r *Reader) ReadTexts(n *yaml.Node, what string) []Name {
	var all []Name
	there := map[string]bool{}
	r.ReadList(n, what, func(item *yaml.Node) {
		name := r.ReadText(item, what)
		switch {
		case name.Text == "":
		case there[name.Text]:
			r.Errorf(name.Pos, "%s: %q is listed twice", what, name.Text)
		default:
			there[name.Text] = true
			all = append(all, name)
		}
	})
	return all
}

// Names returns a field for a list of strings that calls then with the values and their positions.
// what names one item in errors.
func (r *Reader) Names(name, about, what string, to *[]string, then func([]Name)) Field {
	return Field{
		Name: name, About: about, Type: "a list",
		Schema: func() Schema { return ListOf(textSchema()) },
		Read: func(n *yaml.Node) {
			all := r.ReadTexts(n, what)
			*to = Texts(all)
			then(all)
		},
	}
}

// Texts returns a field for a list of strings.
func (r *Reader) Texts(name, about, what string, to *[]string) Field {
	return r.Names(name, about, what, to, func([]Name) {})
}

// ReadList reads each item of a list.
func (r *Reader) ReadList(n *yaml.Node, what string, read func(*yaml.Node)) {
	if n = resolve(n); n.Kind != yaml.SequenceNode {
		r.Errorf(r.Pos(n), "%s: expected a list, found %s", what, Describe(n))
		return
	}
	for _, item := range n.Content {
		read(item)
	}
}

// Int returns a field for an integer with the minimum least.
func (r *Reader) Int(name, about string, to *int, least int) Field {
	return r.Number(name, about, to, least, math.MaxInt)
}

// Number returns a field for an integer in a range.
func (r *Reader) Number(name, about string, to *int, least, most int) Field {
	return Field{
		Name: name, About: about, Type: "a whole number",
		Schema: func() Schema {
			s := Schema{"type": "integer", "minimum": least}
			if most < math.MaxInt {
				s["maximum"] = most
			}
			return s
		},
		Read: func(n *yaml.Node) {
			at := r.Pos(n)
			n = resolve(n)
			i, err := strconv.Atoi(n.Value)
			if n.Kind != yaml.ScalarNode || n.ShortTag() != "!!int" || err != nil || i < least {
				r.Errorf(at, "%s: expected a whole number of at least %d, found %s", name, least, Describe(n))
				i = least
			} else if i > most {
				r.Errorf(at, "%s: expected at most %d, found %d", name, most, i)
				i = least
			}
			*to = i
		},
		Write: written(to, func(i int) any { return i }),
	}
}

// Bool returns a boolean field.
func (r *Reader) Bool(name, about string, to *bool) Field {
	return r.boolean(name, about, "true or false", to)
}

// boolean returns a boolean field. allowed names its values in errors and in the documentation.
func (r *Reader) boolean(name, about, allowed string, to *bool) Field {
	return Field{
		Name: name, About: about, Type: allowed,
		Schema: func() Schema { return Schema{"type": "boolean"} },
		Read: func(n *yaml.Node) {
			at := r.Pos(n)
			n = resolve(n)
			b, err := strconv.ParseBool(n.Value)
			if n.Kind != yaml.ScalarNode || n.ShortTag() != "!!bool" || err != nil {
				r.Errorf(at, "%s: expected %s, found %s", name, allowed, Describe(n))
			}
			*to = b
		},
		Write: written(to, func(b bool) any { return b }),
	}
}

// True returns a boolean field that must be true if it is present.
func (r *Reader) True(name, about string, to *bool) Field {
	f := r.boolean(name, about, "true", to)
	f.Schema = func() Schema { return Schema{"type": "boolean", "enum": []bool{true}} }
	read := f.Read
	f.Read = func(n *yaml.Node) {
		problems := r.Problems()
		if read(n); !*to && r.Problems() == problems {
			r.Errorf(r.Pos(n), "%s: expected true, found false", name)
		}
	}
	return f
}

// TextsByName returns a field for a mapping from names to strings, which may be empty.
func (r *Reader) TextsByName(name, about string, to *map[string]string) Field {
	return Field{
		Name: name, About: about, Type: "a mapping from names to texts",
		Schema: func() Schema { return Schema{"type": "object", "additionalProperties": Schema{"type": "string"}} },
		Read: func(n *yaml.Node) {
			pairs, _ := r.ReadPairs(n, name, "a mapping")
			*to = map[string]string{}
			for _, p := range pairs {
				(*to)[p.Key.Value] = r.readAnyText(p.Value, name+": "+p.Key.Value)
			}
		},
	}
}
