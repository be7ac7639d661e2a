package story

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/event"
	"github.com/vmreplay/vmreplay/sim/story/fault"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// tables are all words of the language but its parts.
var tables = []*syntax.Table{event.Words, check.Words, fault.Words, check.Owed, check.Told}

// A Topic is what people can ask about the language: a part of a scenario, or a
// word that one can say in it.
type Topic struct {
	Name string
	// Aliases are earlier names of the topic. Files may use them, but listings omit them.
	Aliases []string
	Family  string // "check"
	Text    string
	Fields  syntax.Fields
	// Words are what the entries of this part can say, beside the fields.
	Words   []string
	Example string // as it stands in a scenario
}

// Part is the family of the parts of a scenario.
const Part = "part of a scenario"

// Topics are all topics: the parts in the order of the file, then the words by
// family. The catalog completes the names that fields can have.
func Topics(cat Catalog) []Topic {
	d := empty(cat)
	var all []Topic
	for _, f := range d.scenario(&Scenario{}).Fields[len(d.Header("", "")):] {
		all = append(all, d.part(f))
		if f.Inner == nil {
			continue
		}
		for _, inner := range f.Inner() {
			if inner.Example != "" { // there is more to say of it
				all = append(all, d.part(inner))
			}
		}
	}
	for _, t := range tables {
		for _, w := range t.Words() {
			all = append(all, d.word(t, w))
		}
	}
	return all
}

func (d *document) part(f syntax.Field) Topic {
	t := Topic{Name: f.Name, Aliases: f.Aliases(), Family: Part, Text: sentence(f.About) + f.Text, Example: f.Example}
	if f.Inner == nil {
		return t
	}
	t.Fields = f.Inner()
	for _, table := range tables {
		if table.In != f.Name {
			continue
		}
		t.Words = table.Names()
		ofWords := table.Choice(d.Reader).Fields.Names()
		t.Fields = slices.DeleteFunc(t.Fields, func(f syntax.Field) bool { return slices.Contains(ofWords, f.Name) })
	}
	return t
}

func (d *document) word(table *syntax.Table, w syntax.Word) Topic {
	t := Topic{Name: w.Name, Family: table.Family, Text: w.About}
	if w.New == nil {
		return t
	}
	part := w.New()
	t.Fields = part.Fields(d.Reader)
	t.Aliases = t.Fields[0].Aliases()
	t.Example = table.In + ":\n  - " + strings.ReplaceAll(w.Example, "\n", "\n    ")
	if demand, ok := part.(check.Demand); ok && demand.Traits().Exact {
		t.Text += " It is about the order of events that is written down: a search for others leaves it out."
	}
	return t
}

// sentence is half a sentence as a whole one, with a space behind it.
func sentence(half string) string { return strings.ToUpper(half[:1]) + half[1:] + ". " }

// JSONSchema is a JSON schema of scenarios and fixtures, for editors: it
// completes the fields and the names of the catalog. It knows the form of a
// file and not how its parts refer to each other, so it finds less than Load.
func JSONSchema(cat Catalog) []byte {
	d := empty(cat)
	root := syntax.Schema{
		"$schema": "http://json-schema.org/draft-07/schema#",
		"title":   "vmreplay " + APIVersion,
		"oneOf":   []syntax.Schema{d.scenario(&Scenario{}).Schema(), (&fixture{}).mapping(d.Reader).Schema()},
	}
	text, err := json.MarshalIndent(root, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("a schema of maps, lists and texts became no JSON: %v", err))
	}
	return append(text, '\n')
}

// empty is a document without a file, to ask for fields.
func empty(cat Catalog) *document {
	return &document{Reader: &syntax.Reader{Scope: syntax.NewScope(cat)}, load: &loader{}}
}
