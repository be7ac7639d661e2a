package action

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
)

// RelabelNode gives a node labels, or takes them away.
type RelabelNode struct {
	Node   string
	Labels map[string]string
	Remove bool
}

var _ = register(func(s *Subject) []Proposal {
	selected := s.selectedLabels()
	if len(s.Nodes) == 0 || !s.ReadsNodes || len(selected) == 0 {
		return nil
	}
	add, remove := RelabelNode{s.Nodes[0], selected, false}, RelabelNode{s.Nodes[0], selected, true}
	return []Proposal{{History: Sequence(add), Priority: Children, Racy: true}, {History: Sequence(add, remove), Priority: Environment, Racy: true}}
})

func (r RelabelNode) perform(s *Script) {
	patch, verb, name := map[string]any{}, "gets", "label-node"
	for key, value := range r.Labels {
		patch[key] = value
		if r.Remove {
			patch[key], verb, name = nil, "loses", "unlabel-node"
		}
	}
	node := map[string]any{"apiVersion": "v1", "kind": "Node", "metadata": map[string]any{"name": r.Node}}
	s.emit("relabelled", patchOf(node, map[string]any{"metadata": map[string]any{"labels": patch}}))
	s.vary(node, Changed)
	s.say(name, "the node %s %s the labels %s", r.Node, verb, labels.Set(r.Labels))
}

// selectedLabels returns labels with which a node matches the node selectors of the subject.
func (s *Subject) selectedLabels() map[string]string {
	found := map[string]string{}
	collectLabels(found, "spec", s.Manifest["spec"])
	maps.DeleteFunc(found, func(key, value string) bool {
		return len(validation.IsQualifiedName(key))+len(validation.IsValidLabelValue(value)) > 0
	})
	return found
}

// collectLabels adds the labels that the selectors in value ask for. name is the field that holds it.
func collectLabels(found map[string]string, name string, value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			collectLabels(found, name, item)
		}
	case map[string]any:
		if key, ok := v["key"].(string); ok && name == "matchExpressions" {
			if choices, _ := v["values"].([]any); v["operator"] == "In" && len(choices) > 0 {
				found[key], _ = choices[0].(string)
			} else if v["operator"] == "Exists" {
				found[key] = "true"
			}
			return
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if text, ok := v[key].(string); ok && (name == "matchLabels" || strings.HasSuffix(strings.ToLower(name), "selector")) {
				found[key] = text
			}
			collectLabels(found, key, v[key])
		}
	}
}
