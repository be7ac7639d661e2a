package syntax

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"
)

// A Part is something that a scenario can say, with fields of its own.
type Part interface{ Fields(*Reader) Fields }

// Ruled is a part with rules between its fields.
type Ruled interface{ Rules(*Reader) []Rule }

// A Word is one of the language: a check, an event, a fault, a part of the file.
// What people read of it, and how it is read from a file, comes from here.
type Word struct {
	Name    string // of its field
	About   string // what it means, in a sentence or two
	Example string // YAML, as it can stand in a scenario
	// New is an empty one; nil for what no file says.
	New func() Part
}

// origin is what a word can be found by in the source.
func (w Word) origin() string {
	if w.New == nil {
		return fmt.Sprintf("%q", w.About)
	}
	return fmt.Sprintf("%T", w.New())
}

// A Table has all words of a family. A word adds itself where it is defined.
type Table struct {
	Family string // "check"
	In     string // the part of a scenario that lists them; empty for what no file says
	words  []Word
}

// NewTable is a table of words that need no file of their own.
func NewTable(family string, words ...Word) *Table {
	t := &Table{Family: family}
	for _, w := range words {
		t.Add(w)
	}
	return t
}

// Add takes in a word. A wrong one stops the program at its start, and not when a
// scenario is first read.
func (t *Table) Add(w Word) Word {
	if t.In != "" && (w.New == nil || w.New() == nil) {
		panic(fmt.Sprintf("the %s %s has no schema: want a New that gives a Part, found none", t.Family, w.Name))
	}
	i, taken := slices.BinarySearchFunc(t.words, w.Name, func(w Word, name string) int { return cmp.Compare(w.Name, name) })
	if taken {
		panic(fmt.Sprintf("two words for a %s are called %s, %s and %s: rename one", t.Family, w.Name, t.words[i].origin(), w.origin()))
	}
	t.words = slices.Insert(t.words, i, w)
	return w
}

// Add takes in the word of a part.
func Add[T any](to *Table, w Word) Word {
	w.New = func() Part {
		part, _ := any(new(T)).(Part)
		return part
	}
	return to.Add(w)
}

// Words are all words, sorted by name.
func (t *Table) Words() []Word { return t.words }

// Names are the names of all words, sorted.
func (t *Table) Names() []string {
	all := make([]string, len(t.words))
	for i := range t.words {
		all[i] = t.words[i].Name
	}
	return all
}

// A Choice is an entry of a file that can say any word of a table: it has the
// fields of all of them.
type Choice struct {
	Fields Fields
	Rules  []Rule // a field that is no word goes with those that have it

	names []string
	parts []Part
}

// Choice is an empty entry, to be read.
func (t *Table) Choice(r *Reader) *Choice {
	c := &Choice{names: t.Names()}
	owners := map[string][]string{}
	for _, w := range t.words {
		part := w.New()
		c.parts = append(c.parts, part)
		for _, f := range part.Fields(r) {
			owners[f.Name] = append(owners[f.Name], w.Name)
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

// add takes in a field of a word. What it needs, it needs only where it is said; a
// field that two words have is read by both.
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

// Said are the words that stand in the entry, in the order of the table.
func (c *Choice) Said(f *Found) []Part {
	var said []Part
	for i, name := range c.names {
		if _, ok := f.At(name); ok {
			said = append(said, c.parts[i])
		}
	}
	return said
}
