package syntax

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"
)

// A Part is an element of the scenario language that has its own fields.
type Part interface{ Fields(*Reader) Fields }

// Ruled is implemented by parts that have constraints between their fields.
type Ruled interface{ Rules(*Reader) []Rule }

// A Word is a keyword of the language, such as a check, an event or a fault. It provides the
// documentation and the parser for that keyword.
type Word struct {
	Name    string // the keyword, which is the name of its YAML field
	About   string // a description in a sentence or two
	Example string // YAML as it appears in a scenario
	// New returns an empty Part. It is nil for built-in checks, which files cannot declare.
	New func() Part
}

// origin returns a string that helps to find the keyword's definition in the source.
func (w Word) origin() string {
	if w.New == nil {
		return fmt.Sprintf("%q", w.About)
	}
	return fmt.Sprintf("%T", w.New())
}

// A Table holds the keywords of one category, such as checks. Each keyword registers itself where
// it is defined.
type Table struct {
	Family string // the category of the keywords, such as "check"
	In     string // the section of a scenario that uses the keywords; empty for built-in checks
	words  []Word
}

// NewTable returns a table with the given keywords.
func NewTable(family string, words ...Word) *Table {
	t := &Table{Family: family}
	for _, w := range words {
		t.Add(w)
	}
	return t
}

// Add registers a keyword. It panics on an invalid or duplicate one, so that the mistake shows at
// startup and not when a scenario is first read.
func (t *Table) Add(w Word) Word {
	if t.In != "" && (w.New == nil || w.New() == nil) {
		panic(fmt.Sprintf("the %s %s has no schema: want a New that gives a Part, found none", t.Family, w.Name))
	}
	i, taken := slices.BinarySearchFunc(t.words, w.Name, func(w Word, name string) int { return cmp.Compare(w.Name, name) })
	if taken {
		panic(fmt.Sprintf("two %s keywords are named %s, %s and %s: rename one", t.Family, w.Name, t.words[i].origin(), w.origin()))
	}
	t.words = slices.Insert(t.words, i, w)
	return w
}

// Add registers a keyword whose Part is a *T.
func Add[T any](to *Table, w Word) Word {
	w.New = func() Part {
		part, _ := any(new(T)).(Part)
		return part
	}
	return to.Add(w)
}

// Words returns all keywords, sorted by name.
func (t *Table) Words() []Word { return t.words }

// Names returns the names of all keywords, sorted.
func (t *Table) Names() []string {
	all := make([]string, len(t.words))
	for i := range t.words {
		all[i] = t.words[i].Name
	}
	return all
}

// A Choice reads a list entry that may use any keyword of a table. It has the fields of all
// keywords.
type Choice struct {
	Fields Fields
	Rules  []Rule // rules that allow a keyword's auxiliary field only together with that keyword

	names []string
	parts []Part
}

// Choice returns a Choice for reading one entry.
func (t *Table) Choice(r *Reader) *Choice {
	room := 2 * len(t.words) // every entry of a scenario needs these lists, so they should not have to grow
	c := &Choice{Fields: make(Fields, 0, room), Rules: make([]Rule, 0, room), names: t.Names(), parts: make([]Part, 0, len(t.words))}
	owners := map[string][]string{}
	for _, w := range t.words {
		part := w.New()
		c.parts = append(c.parts, part)
		for _, f := range part.Fields(r) {
			if f.Name != w.Name {
				owners[f.Name] = append(owners[f.Name], w.Name)
			}
			c.add(f, w.Name)
		}
		if part, ok := part.(Ruled); ok {
			c.Rules = append(c.Rules, part.Rules(r)...)
		}
	}
	for _, f := range c.Fields {
		if !slices.Contains(c.names, f.Name) {
			c.Rules = append(c.Rules, GoesWith(f.Name, owners[f.Name]...))
		}
	}
	return c
}

// add adds a field of a keyword. A required field is required only if that keyword is used. A field
// that two keywords share is read into both.
func (c *Choice) add(f Field, word string) {
	if f.needed {
		f.needed = false
		c.Rules = append(c.Rules, Also(func(found *Found) {
			if _, said := found.At(word); said {
				found.Need(f.Name)
			}
		}))
	}
	other := c.Fields.find(f.Name)
	if other == nil {
		c.Fields = append(c.Fields, f)
		return
	}
	first := other.Read
	other.Read = func(n *yaml.Node) {
		first(n)
		f.Read(n)
	}
}

// Said returns the parsed value of each keyword that appears in the entry, in table order.
func (c *Choice) Said(f *Found) []Part {
	var said []Part
	for i, name := range c.names {
		if _, ok := f.At(name); ok {
			said = append(said, c.parts[i])
		}
	}
	return said
}
