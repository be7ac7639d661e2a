package syntax

import "go.yaml.in/yaml/v3"

// A Mapping declares the fields and rules of a YAML mapping.
type Mapping struct {
	What   string // what errors call the mapping, such as "the event"
	At     *Pos   // if not nil, receives the mapping's position in the file
	Fields Fields
	Rules  []Rule // constraints between the mapping's fields
}

// Read reads a mapping. It reports errors in a field and continues with the other fields.
func (r *Reader) Read(n *yaml.Node, m Mapping) *Found {
	f := &Found{r: r, what: m.What, Pos: r.Pos(n), at: map[string]Pos{}, typos: map[string]bool{}}
	if m.At != nil {
		*m.At = f.Pos
	}
	if n = resolve(n); n.Kind != yaml.MappingNode {
		r.Errorf(f.Pos, "%s: expected a mapping, found %s", m.What, Describe(n))
		f.at = nil
		return f
	}
	outer := r.parent
	r.parent = n
	defer func() { r.parent = outer }()
	for _, e := range r.pairs(n) {
		at := r.Pos(e.Key)
		field := m.Fields.find(e.Key.Value)
		if field == nil {
			f.misspelt(at, e.Key.Value, m.Fields.Names())
			continue
		}
		f.at[field.Name] = at
		field.Read(e.Value)
	}
	for i := range m.Fields {
		if m.Fields[i].needed {
			f.Need(m.Fields[i].Name)
		}
	}
	for _, rule := range m.Rules {
		rule.check(f)
	}
	return f
}

// Mapping returns a field for a nested mapping.
func (r *Reader) Mapping(name, about string, m Mapping) Field {
	return Field{
		Name: name, About: about, Type: "a mapping",
		Schema: m.Schema,
		Inner:  func() Fields { return m.Fields },
		Read:   func(n *yaml.Node) { r.Read(n, m) },
	}
}

// OrMapping returns a field that reads a mapping with m, and any other value with f.
func (f Field) OrMapping(m Field) Field {
	plain := f.Read
	f.Read = func(n *yaml.Node) {
		if n.Kind == yaml.MappingNode {
			m.Read(n)
		} else {
			plain(n)
		}
	}
	schema := f.Schema
	f.Schema = func() Schema { return Schema{"anyOf": []Schema{schema(), m.Schema()}} }
	f.Inner = m.Inner
	return f
}

// List returns a field for a list of mappings.
func List[T any](r *Reader, name, about string, to *[]T, item func(*T) Mapping) Field {
	return Field{
		Name: name, About: about, Type: "a list",
		Schema: func() Schema { return ListOf(item(new(T)).Schema()) },
		Inner:  func() Fields { return item(new(T)).Fields },
		Read: func(n *yaml.Node) {
			r.ReadList(n, name, func(n *yaml.Node) {
				one := new(T)
				r.Read(n, item(one))
				*to = append(*to, *one)
			})
		},
	}
}
