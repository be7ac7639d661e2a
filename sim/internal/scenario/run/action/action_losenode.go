package action

import "time"

// LoseNode is the loss of a node for long enough that its pods are evicted.
type LoseNode struct{ Node string }

// lostFor exceeds the 50 seconds after which a node is unreachable, plus the five minutes for which pods
// tolerate that.
const lostFor = 7 * time.Minute

var _ = register(func(s *Subject) []Proposal {
	if node := s.busiestNode(); node != "" {
		return []Proposal{{History: Sequence(LoseNode{node}), Priority: Environment}}
	}
	return nil
})

func (l LoseNode) perform(s *Script) {
	s.emit("node-lost", event{"loseNode": l.Node})
	s.delay = lostFor
	s.emit("node-recovered", event{"recoverNode": l.Node})
	s.say("lose-node", "the node %s is unreachable for %.0f minutes", l.Node, lostFor.Minutes())
}
