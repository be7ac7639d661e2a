package operator

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A Model holds the scenarios that a pack has for its model of the program, and what they need to run the real one.
//
// A model is ready at once, but the real program may need 20 s to start. An event "at: 1s" then happens at 21s.
type Model struct {
	// Files has the scenario files in the folder Dir. Their first controller is the model.
	Files fs.FS
	Dir   string
	// StartUp is the time after which the real program is ready. The clock of each scenario starts then.
	StartUp time.Duration
	// Additions has parts of scenarios, with lists such as given.objects and expect. The items in NAME.yaml.txt are
	// added to the scenario NAME, and those in all.yaml.txt to every scenario. It may be nil.
	Additions fs.FS
	// Common is one more part that is added to every scenario, for what differs between checkouts. It may be empty.
	Common string
	// Replacements are pairs of texts, as for strings.NewReplacer. The first of each fits only the model.
	Replacements []string
	// Searched names the scenarios that try and diff search, and reproduce first. See ProfileScenario.Unsearched.
	Searched []string
	// Omitted names the scenarios that cannot run the real program.
	Omitted []string
}

// Scenarios returns the scenarios for the real program, starting with the searched ones.
func (m *Model) Scenarios() ([]ProfileScenario, error) {
	files, err := fs.ReadDir(m.Files, m.Dir)
	if err != nil {
		return nil, err
	}
	names := slices.Clone(m.Searched)
	for _, file := range files {
		if name := strings.TrimSuffix(file.Name(), ".yaml"); !slices.Contains(names, name) && !slices.Contains(m.Omitted, name) {
			names = append(names, name)
		}
	}
	var all []ProfileScenario
	for _, name := range names {
		sc, err := m.scenario(name)
		if err != nil {
			return nil, fmt.Errorf("the model's scenario %s: %w", name, err)
		}
		all = append(all, sc)
	}
	return all, nil
}

func (m *Model) scenario(name string) (ProfileScenario, error) {
	sc := ProfileScenario{Name: name, SearchFrom: m.StartUp, Unsearched: !slices.Contains(m.Searched, name)}
	text, err := fs.ReadFile(m.Files, m.Dir+"/"+name+".yaml")
	if err != nil {
		return sc, err
	}
	doc, err := yamledit.Parse([]byte(strings.NewReplacer(m.Replacements...).Replace(string(text))))
	if err != nil {
		return sc, err
	}
	root := doc.Root
	yamledit.Expand(root)
	controller := items(root, "controllers")[0]
	rename(root, yamledit.Text(controller, "name"))
	Delay(root, m.StartUp)
	for _, text := range m.additionsTo(name) {
		more, err := yamledit.Parse(text)
		if err != nil {
			return sc, err
		}
		add(root, more.Root)
	}
	if sc.WithVerdicts, err = doc.Bytes(); err != nil {
		return sc, err
	}
	yamledit.Set(controller, "type", scenario.TypeTree, "")
	DropVariants(root)
	sc.Text, err = doc.Bytes()
	return sc, err
}

// DropVariants removes from a scenario what applies only to the variants of a model.
func DropVariants(root *yaml.Node) {
	yamledit.Delete(root, "verdicts")
	remove(root, "expect", "variants")
	for _, fault := range items(root, "schedule") {
		if yamledit.Field(fault, "variants") != nil { // whether the program makes the request depends on its revision
			yamledit.Delete(fault, "variants")
			yamledit.Set(fault, "optional", true, "")
		}
	}
}

func (m *Model) additionsTo(name string) [][]byte {
	all := [][]byte{[]byte("given: {crds: [../crds]}")}
	if m.Common != "" {
		all = append(all, []byte(m.Common))
	}
	if m.Additions == nil {
		return all
	}
	for _, file := range []string{"all", name} {
		if text, err := fs.ReadFile(m.Additions, file+".yaml.txt"); err == nil {
			all = append(all, text)
		}
	}
	return all
}

// items returns the items of a list field, which may be missing.
func items(m *yaml.Node, name string) []*yaml.Node {
	if list := yamledit.Field(m, name); list != nil {
		return list.Content
	}
	return nil
}

// rename gives the model's process the name of the real one, also in the names of decision points.
func rename(n *yaml.Node, model string) {
	if rest, ok := strings.CutPrefix(n.Value, model); ok && (rest == "" || strings.HasPrefix(rest, ": ")) {
		n.Value = Process + rest
	}
	for i, child := range n.Content {
		if n.Kind != yaml.MappingNode || i%2 == 1 && n.Content[i-1].Value != "type" {
			rename(child, model)
		}
	}
}

// Delay adds startUp to every time of a scenario that counts from the start of the run.
func Delay(root *yaml.Node, startUp time.Duration) {
	shift := func(in *yaml.Node, fields ...string) {
		for _, field := range fields {
			if at, err := time.ParseDuration(yamledit.Text(in, field)); err == nil { // otherwise it is missing, or names an event
				yamledit.Set(in, field, syntax.ShortDuration(at+startUp), "")
			}
		}
	}
	shift(root, "until")
	for _, event := range items(root, "timeline") {
		shift(event, "at")
	}
	for _, informer := range items(root, "informerDelays") {
		shift(yamledit.Field(informer, "hold"), "from", "until")
	}
	for _, check := range items(root, "expect") {
		if yamledit.Field(check, "eventually") != nil && yamledit.Text(check, "of")+yamledit.Text(check, "ofWhen") == "" {
			yamledit.Set(check, "of", "0s", "")
		}
		shift(check, "of")
		shift(yamledit.Field(check, "quiet"), "from")
	}
}

// add appends the items of the lists in more to those of the same fields in to, and copies the fields that to lacks.
func add(to, more *yaml.Node) {
	for pair := range slices.Chunk(more.Content, 2) {
		switch have := yamledit.Field(to, pair[0].Value); {
		case have == nil:
			to.Content = append(to.Content, pair...)
		case have.Kind == yaml.MappingNode:
			add(have, pair[1])
		case have.Kind == yaml.SequenceNode:
			have.Content = append(have.Content, pair[1].Content...)
		}
	}
}

// remove removes the items of a list that have a field.
func remove(m *yaml.Node, name, field string) {
	if list := yamledit.Field(m, name); list != nil {
		list.Content = slices.DeleteFunc(list.Content, func(item *yaml.Node) bool { return yamledit.Field(item, field) != nil })
	}
}
