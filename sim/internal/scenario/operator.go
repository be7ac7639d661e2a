package scenario

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// operatorField returns the field of given that expansion consumes before the file is read.
func (d *document) operatorField() syntax.Field {
	operator := d.Texts("operator", "runs the repository's operator as vmreplay try does, with its CRDs, its installation, and the objects that the samples of these kinds need, from 20s on; "+
		"an object can then be written as {sample: KIND} or {sample: FILE}, with further fields to merge over the sample", "kind", new([]string))
	list := operator.Schema
	operator.Type = "a kind, or a list of kinds"
	operator.Schema = func() syntax.Schema { return syntax.Schema{"anyOf": []syntax.Schema{{"type": "string"}, list()}} }
	return operator
}

// An expansion replaces given.operator and the references to samples with what they stand for. It edits the parsed
// file, so that errors keep their positions.
//
// Catalog.Setups has the folder crds, and a setup KIND.yaml for each kind. A setup has the sections given, controllers and
// timeline of a scenario, the kind's sample, and the folder of the repository.
type expansion struct {
	*document
	given  *yaml.Node
	setups []*yaml.Node
}

// expand defines the scenario's kinds, and applies given.operator. It reports whether the file can be read.
func (d *document) expand(s *Scenario) bool {
	given := yamledit.Field(d.Root, "given")
	kinds := yamledit.Field(given, "operator")
	if kinds == nil {
		s.Given.CRDs = d.crds()
		d.laterKinds()
		return true
	}
	if d.Catalog.Setups == "" {
		d.Errorf(d.Pos(kinds), "operator: expected the repository of an operator, found none: use vmreplay run in that repository, or name it with --tree DIR")
		return false
	}
	yamledit.Expand(d.Root)
	e := &expansion{document: d, given: given}
	e.addCRDs(kinds)
	s.Given.CRDs = d.crds()
	for _, kind := range oneOrMore(kinds) {
		if setup := e.setupOf(kind); setup != nil {
			e.setups = append(e.setups, setup)
		}
	}
	if d.Problems() > 0 {
		return false
	}
	e.addEnvironment()
	d.laterKinds()
	e.resolveSamples()
	e.addObjects()
	yamledit.Delete(given, "operator")
	e.trimOmissions()
	var err error
	if s.Expanded, err = yaml.Marshal(d.Root); err != nil {
		d.Errorf(d.Pos(kinds), "operator: %v", err)
	}
	return d.Problems() == 0
}

func (e *expansion) addCRDs(at *yaml.Node) {
	dir := filepath.Join(e.Catalog.Setups, "crds")
	if _, err := os.Stat(dir); err == nil { // an operator may have only built-in kinds
		list := listIn(e.given, "crds")
		list.Content = slices.Insert(list.Content, 0, placed(textNode(dir), at))
	}
}

// setupOf returns the setup of a kind, or nil after reporting an error.
func (e *expansion) setupOf(kind *yaml.Node) *yaml.Node {
	name := e.ReadText(kind, "the kind")
	if name.Text == "" {
		return nil
	}
	text, err := fs.ReadFile(os.DirFS(e.Catalog.Setups), strings.ToLower(name.Text)+".yaml")
	if err == nil {
		if doc, err := yamledit.Parse(text); err == nil {
			return placed(doc.Root, kind)
		}
	}
	known, _ := os.ReadFile(filepath.Join(e.Catalog.Setups, "kinds.txt")) // the names only serve as suggestions
	e.Unknown(name.Pos, "kind of the operator", name.Text, strings.Fields(string(known)))
	return nil
}

// addEnvironment adds all of the setups but their objects. The scenario's own entries take precedence.
func (e *expansion) addEnvironment() {
	setup := e.setups[0] // the kinds share their processes and stubs
	for pair := range slices.Chunk(yamledit.Field(setup, "given").Content, 2) {
		key := pair[0].Value
		markOptional(key, pair[1])
		switch own := yamledit.Field(e.given, key); {
		case key == "objects":
		case own == nil:
			e.given.Content = append(e.given.Content, pair...)
		case own.Kind == yaml.MappingNode:
			*own = *overlay(pair[1], own)
		case own.Kind == yaml.SequenceNode && key != "fakes":
			own.Content = append(own.Content, pair[1].Content...)
		}
	}
	list := listIn(e.Root, "controllers")
	for _, c := range itemsIn(setup, "controllers") {
		i := slices.IndexFunc(list.Content, func(own *yaml.Node) bool { return yamledit.Text(own, "name") == yamledit.Text(c, "name") })
		if i < 0 {
			list.Content = append(list.Content, c)
		} else if own := list.Content[i]; yamledit.Text(own, "type")+yamledit.Text(own, "tree") == "" {
			list.Content[i] = overlay(c, own)
		}
	}
}

// markOptional lets a run leave the guessed stubs in a field unused, because the scenario's author has not written them.
func markOptional(field string, list *yaml.Node) {
	for _, entry := range list.Content {
		switch field {
		case "systems", "applications":
			for pair := range slices.Chunk(entry.Content, 2) {
				markOptional(pair[0].Value, pair[1])
			}
		case "routes", "records", "exec", "logs":
			yamledit.Set(entry, "optional", true, "")
		}
	}
}

// addObjects adds the initial objects and the events of the setups, except for those that the scenario replaces or
// leaves out.
func (e *expansion) addObjects() {
	var names []string
	omitted := oneOrMore(yamledit.Field(e.given, "without"))
	objects, timeline := listIn(e.given, "objects"), listIn(e.Root, "timeline")
	var initial, events []*yaml.Node
	needs := func(o *yaml.Node) bool {
		name := yamledit.Text(o, "kind") + "/" + yamledit.Text(yamledit.Field(o, "metadata"), "name")
		names = append(names, name)
		return !slices.ContainsFunc(omitted, func(n *yaml.Node) bool { return n.Value == name }) &&
			!slices.ContainsFunc(slices.Concat(initial, objects.Content), func(other *yaml.Node) bool { return identity(other) == identity(o) })
	}
	for _, setup := range e.setups {
		for _, o := range itemsIn(yamledit.Field(setup, "given"), "objects") {
			if needs(o) {
				initial = append(initial, o)
			}
		}
		for _, event := range itemsIn(setup, "timeline") {
			o, at := yamledit.Field(event, "apply"), instantIn(event, "at")
			replaces := func(other *yaml.Node) bool {
				return identity(yamledit.Field(other, "apply")) == identity(o) && instantIn(other, "at") <= at
			}
			if needs(o) && at <= instantIn(e.Root, "until") && !slices.ContainsFunc(slices.Concat(events, timeline.Content), replaces) {
				events = append(events, event)
			}
		}
	}
	objects.Content, timeline.Content = append(initial, objects.Content...), append(events, timeline.Content...)
	for _, n := range omitted {
		e.IsOneOf(e.ReadText(n, "without"), "object", names)
	}
}

// trimOmissions keeps only those entries of given.without that the expanded scenario still needs. Reading it adds the objects
// of the installation again.
func (e *expansion) trimOmissions() {
	installation := e.findInstallation()
	kept := slices.DeleteFunc(slices.Clone(oneOrMore(yamledit.Field(e.given, "without"))), func(n *yaml.Node) bool {
		return !slices.Contains(installation.names(), n.Value)
	})
	yamledit.Delete(e.given, "without")
	if len(kept) > 0 {
		listIn(e.given, "without").Content = kept
	}
}

func identity(object *yaml.Node) [3]string {
	metadata := yamledit.Field(object, "metadata")
	return [3]string{yamledit.Text(object, "kind"), yamledit.Text(metadata, "namespace"), yamledit.Text(metadata, "name")}
}

// instantIn returns the time in a field, or the latest possible one if the field has none.
func instantIn(m *yaml.Node, field string) time.Duration {
	if at, err := time.ParseDuration(yamledit.Text(m, field)); err == nil {
		return at
	}
	return maxUntil
}
