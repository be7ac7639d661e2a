package migrate

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A renamedKeyword is a field of the mappings at one path. A path has no step for the items of a list. Only whole paths
// match, because a word such as cluster also occurs in Kubernetes objects.
type renamedKeyword struct{ kind, path, old, current string }

// renamedKeywords lists a field after the fields that lead to it.
var renamedKeywords = []renamedKeyword{
	{"Scenario", "", "informerClock", "informerDelays"},
	{"Scenario", "given", "standIns", "fakes"},
	{"Scenario", "given", "leaks", "allowedLeaks"},
	{"Scenario", "given", "later", "laterKinds"},
	{"Scenario", "given laterKinds", "cluster", "clusterScoped"},
	{"Scenario", "given systems records", "late", "readDelay"},
	{"Scenario", "expect", "written", "skipInSearch"},
	{"Scenario", "expect", "complaintsEnd", "noStaleNotFound"},
	{"Scenario", "expect", "deletionsEnd", "deletionsComplete"},
	{"Scenario", "expect", "ends", "finalState"},
	{"Scenario", "expect", "flappingEnds", "noFlapping"},
	{"Scenario", "expect", "growthEnds", "noGrowth"},
	{"Scenario", "expect", "keepsMaking", "keepsCreating"},
	{"Scenario", "expect", "loopsEnd", "noWriteLoop"},
	{"Scenario", "expect", "recreated", "maxRecreations"},
	{"Scenario", "expect", "refused", "maxRejections"},
	{"Project", "", "leaks", "allowedLeaks"},
	{"Project", "systems records", "late", "readDelay"},
}

// FormerKeywords returns the earlier names of a keyword.
func FormerKeywords(current string) (names []string) {
	for _, k := range renamedKeywords {
		if k.current == current && !slices.Contains(names, k.old) {
			names = append(names, k.old)
		}
	}
	return names
}

// A KeywordConflict is a field that one mapping sets under both of its names.
type KeywordConflict struct {
	First, Second *yaml.Node // the keys, in the order of the file
	Current       string
}

func (c KeywordConflict) String() string {
	return fmt.Sprintf("field %q is already set on line %d under its other name: keep %q only", c.Second.Value, c.First.Line, c.Current)
}

// Keywords gives the fields of a parsed file their current names, and keeps their positions and comments. It leaves the
// fields of a conflict as they are, and files of other kinds too.
func Keywords(root *yaml.Node) (conflicts []KeywordConflict) {
	for _, kind := range valuesAt(root, []string{"kind"}) {
		for _, k := range renamedKeywords {
			if k.kind != kind.Value {
				continue
			}
			for _, m := range mappingsIn(valuesAt(root, strings.Fields(k.path))) {
				conflicts = append(conflicts, k.renameIn(m)...)
			}
		}
	}
	return conflicts
}

func (k renamedKeyword) renameIn(mapping *yaml.Node) []KeywordConflict {
	old, current := keyIndex(mapping, k.old), keyIndex(mapping, k.current)
	if old < 0 {
		return nil
	}
	if current >= 0 {
		first, second := mapping.Content[min(old, current)], mapping.Content[max(old, current)]
		return []KeywordConflict{{First: resolve(first), Second: resolve(second), Current: k.current}}
	}
	key := *mapping.Content[old] // a copy, because an alias elsewhere may refer to the key
	key.Kind, key.Tag, key.Alias, key.Value = yaml.ScalarNode, "!!str", nil, k.current
	mapping.Content[old] = &key
	return nil
}

// keyIndex returns the index of a key in the content of a mapping, or -1.
func keyIndex(mapping *yaml.Node, name string) int {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if resolve(mapping.Content[i]).Value == name {
			return i
		}
	}
	return -1
}

// valuesAt returns the values that a path of fields leads to.
func valuesAt(root *yaml.Node, path []string) []*yaml.Node {
	values := []*yaml.Node{root}
	for _, field := range path {
		var inner []*yaml.Node
		for _, m := range mappingsIn(values) {
			if i := keyIndex(m, field); i >= 0 {
				inner = append(inner, resolve(m.Content[i+1]))
			}
		}
		values = inner
	}
	return values
}

// mappingsIn returns the mappings among some values and their items, and those that they merge with "<<". It visits each
// node once, because aliases may form a cycle.
func mappingsIn(values []*yaml.Node) (mappings []*yaml.Node) {
	seen := map[*yaml.Node]bool{}
	for queue := slices.Clone(values); len(queue) > 0; queue = queue[1:] {
		n := resolve(queue[0])
		if seen[n] {
			continue
		}
		seen[n] = true
		if n.Kind == yaml.SequenceNode {
			queue = append(queue, n.Content...)
		}
		if n.Kind == yaml.MappingNode {
			mappings = append(mappings, n)
			queue = append(queue, mergedInto(n)...)
		}
	}
	return mappings
}

func mergedInto(mapping *yaml.Node) (values []*yaml.Node) {
	for pair := range slices.Chunk(mapping.Content, 2) {
		if pair[0].ShortTag() == "!!merge" {
			values = append(values, pair[1])
		}
	}
	return values
}

// resolve follows an alias.
func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}
