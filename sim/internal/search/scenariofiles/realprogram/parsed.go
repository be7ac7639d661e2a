package realprogram

import (
	"cmp"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A parsedScenario is the file of a scenario, without aliases.
type parsedScenario struct {
	root    *yaml.Node
	catalog *scenario.Catalog
}

// isEditable reports whether the parts that a Rewriter edits have the right shape. If not, loading reports the mistake.
func isEditable(root *yaml.Node) bool {
	is := func(n *yaml.Node, kind yaml.Kind) bool { return n == nil || n.Kind == kind }
	isOther := func(n *yaml.Node) bool { return cmp.Or(n.Alias, n).Kind != yaml.MappingNode }
	return is(yamledit.Field(root, "given"), yaml.MappingNode) && is(yamledit.Field(root, "controllers"), yaml.SequenceNode) &&
		!slices.ContainsFunc(yamledit.Items(root, "controllers"), isOther)
}

func (s *parsedScenario) controllers() []*yaml.Node { return yamledit.Items(s.root, "controllers") }

func (s *parsedScenario) controllersWith(field, value string) []*yaml.Node {
	return slices.DeleteFunc(slices.Clone(s.controllers()), func(c *yaml.Node) bool { return yamledit.Text(c, field) != value })
}

// addController adds a process that runs the program of a tree.
func (s *parsedScenario) addController(process, name string) {
	type controller struct{ Name, Tree, Program, Variant string }
	yamledit.Append(s.root, "controllers", []controller{{process, name, operator.Process, checkout.All}}, "timeline")
}

// replaceModels makes controllers run the program of a tree. The verdicts of the model's variants do not apply to that program.
func (s *parsedScenario) replaceModels(models []*yaml.Node, name string) {
	for _, c := range models {
		if isVaried(c) {
			operator.DropVariants(s.root)
		} else {
			yamledit.Set(c, "variant", checkout.All, "")
		}
		yamledit.Set(c, "tree", name, "type")
		yamledit.Set(c, "program", operator.Process, "type")
		yamledit.Delete(c, "type")
	}
}

// fakes returns the entries of given.fakes.
func (s *parsedScenario) fakes() (entries []*yaml.Node) {
	list := yamledit.Field(yamledit.Field(s.root, "given"), "fakes")
	if list != nil && list.Value == run.WholeCluster {
		return []*yaml.Node{list}
	}
	return cmp.Or(list, &yaml.Node{}).Content
}

func (s *parsedScenario) setFakes(entries []*yaml.Node) {
	list := yamledit.Field(yamledit.Field(s.root, "given"), "fakes")
	if list.Kind == yaml.ScalarNode { // the first entry is the node itself
		entries[0] = new(*list)
	}
	*list = yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle, Content: entries, Line: list.Line, Column: list.Column}
}

func (s *parsedScenario) lists(entry string) bool {
	return slices.ContainsFunc(s.fakes(), func(n *yaml.Node) bool { return n.Value == entry })
}

func (s *parsedScenario) hasFake(name string) bool {
	isOfCluster := s.lists(run.WholeCluster) && slices.Contains(s.catalog.Cluster.Fakes, name)
	isAdded := s.lists(name) || isOfCluster
	return isAdded && !s.lists("-"+name)
}

func (s *parsedScenario) appendFake(entry string) {
	s.setFakes(append(s.fakes(), &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: entry}))
}

// addFakes adds the fakes that the scenario neither has nor excludes.
func (s *parsedScenario) addFakes(names []string) {
	for _, name := range names {
		if !s.hasFake(name) && !s.lists("-"+name) {
			s.appendFake(name)
		}
	}
}

func (s *parsedScenario) removeFake(name string) {
	if !s.lists(name) {
		s.appendFake("-" + name)
		return
	}
	s.setFakes(slices.DeleteFunc(s.fakes(), func(n *yaml.Node) bool { return n.Value == name }))
}
