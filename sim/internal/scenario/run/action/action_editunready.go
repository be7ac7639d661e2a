package action

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// EditUnready is an edit that the user makes while no pod is ready. The pods get their nodes back afterwards, because an
// operator may rightly hold the edit back until then.
type EditUnready struct {
	Loss    LosePods
	Changes []delta.FieldChange
}

// unreadyTime is how long the pods are unready before the edit, and after it.
const unreadyTime = 30 * time.Second

var _ = register(func(s *Subject) []Proposal {
	if loss, possible := LossOfPods(s); possible {
		if changes := OrdinaryChanges(s); len(changes) > 0 {
			return []Proposal{{History: Sequence(EditUnready{loss, changes}), Priority: Contracts}}
		}
	}
	return nil
})

func (e EditUnready) perform(s *Script) {
	e.Loss.perform(s)
	s.delay = unreadyTime
	Edit{e.Changes}.perform(s)
	s.delay = unreadyTime
	for _, node := range e.Loss.Nodes {
		s.emit("uncordoned", event{"uncordon": node})
	}
	s.say("back", "the nodes are uncordoned")
}
