package action

// DrainNode is the maintenance of a node: it is drained, and uncordoned after convergence.
type DrainNode struct{ Node string }

var _ = register(func(s *Subject) []Proposal {
	if node := s.busiestNode(); node != "" {
		return []Proposal{{History: Sequence(DrainNode{node}), Priority: Environment}}
	}
	return nil
})

func (d DrainNode) perform(s *Script) {
	s.emit("drained", event{"drain": d.Node})
	s.delay = SettleTime
	s.emit("uncordoned", event{"uncordon": d.Node})
	s.say("drain", "the node %s is drained, and later uncordoned", d.Node)
}

// busiestNode returns a node whose loss the operator would notice, or "".
func (s *Subject) busiestNode() string {
	for _, pod := range s.Pods {
		if !pod.Finished {
			return pod.Node
		}
	}
	if s.ReadsNodes && len(s.Nodes) > 0 {
		return s.Nodes[0]
	}
	return ""
}
