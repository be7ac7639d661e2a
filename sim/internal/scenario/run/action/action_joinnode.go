package action

import "k8s.io/apimachinery/pkg/labels"

// JoinNode is the arrival of a new node.
type JoinNode struct{ Labels map[string]string }

const newNode = "node-new"

var _ = register(func(s *Subject) []Proposal {
	if len(s.Nodes) == 0 || !s.ReadsNodes && len(s.Pods) == 0 {
		return nil
	}
	join := JoinNode{s.selectedLabels()}
	if !s.ReadsNodes {
		return []Proposal{{History: Sequence(join), Priority: Rare}}
	}
	return []Proposal{{History: Sequence(join), Priority: Children, Racy: true}, {History: Sequence(join, Delete{}), Priority: Environment}}
})

func (j JoinNode) perform(s *Script) {
	node := map[string]any{"name": s.unique(newNode)}
	with := ""
	if len(j.Labels) > 0 {
		node["labels"], with = j.Labels, " with the labels "+labels.Set(j.Labels).String()
	}
	s.emit(newNode, event{"joinNode": node})
	s.Varied = append(s.Varied, Variation{"Node " + newNode, Late})
	s.say("join-node", "a node joins%s", with)
}
