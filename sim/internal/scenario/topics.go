package scenario

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// tables lists all keyword tables. The sections of a scenario are not in a table.
var tables = []*syntax.Table{event.Words, check.Words, fault.Words, check.Owed, check.Told}

// A Topic documents one section of a scenario or one keyword.
type Topic struct {
	Name   string
	Family string // the topic's category, such as "check"
	Text   string
	Fields syntax.Fields
	// Words lists the keywords that an entry of this section can use in addition to Fields.
	Words   []string
	Example string // YAML as it appears in a scenario
}

// Part is the Family of the top-level sections of a scenario.
const Part = "part of a scenario"

// Topics returns the documentation of the language: first the sections in file order, then the
// keywords by family. cat supplies the allowed values of fields.
func Topics(cat Catalog) []Topic {
	d := empty(cat)
	var all []Topic
	for _, f := range d.scenario(&Scenario{}).Fields[len(d.Header("", "")):] {
		all = append(all, d.part(f))
		if f.Inner == nil {
			continue
		}
		for _, inner := range f.Inner() {
			if inner.Example != "" { // the field has documentation of its own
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
	t := Topic{Name: f.Name, Family: Part, Text: sentence(f.About) + f.Text, Example: f.Example}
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
	t.Example = table.In + ":\n  - " + strings.ReplaceAll(w.Example, "\n", "\n    ")
	if demand, ok := part.(check.Demand); ok && demand.Traits().Exact {
		t.Text += " It applies only to runs without added faults, so a search skips it."
	}
	return t
}

// sentence capitalizes a phrase and appends a period and a space.
func sentence(half string) string { return strings.ToUpper(half[:1]) + half[1:] + ". " }

// JSONSchema returns a JSON schema for scenarios and fixtures, with which editors complete fields
// and catalog names. The schema does not check references between parts of a file, so it finds
// fewer errors than Load.
func JSONSchema(cat Catalog) []byte {
	d := empty(cat)
	root := syntax.Schema{
		"$schema": "http://json-schema.org/draft-07/schema#",
		"title":   "vmreplay " + APIVersion,
		"oneOf":   []syntax.Schema{d.scenario(&Scenario{}).Schema(), (&fixture{}).mapping(d.Reader).Schema()},
	}
	text, err := json.MarshalIndent(root, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("encoding the JSON schema: %v", err))
	}
	return append(text, '\n')
}

// empty returns a document without a file, for listing fields.
func empty(cat Catalog) *document {
	return &document{Reader: &syntax.Reader{Scope: syntax.NewScope(cat)}, load: &loader{}}
}
