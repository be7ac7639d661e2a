package action

import (
	"math/rand/v2"
	"slices"
)

// OtherTimings returns variations of h in which the last action happens while the operator is down, or
// while the operator is still working on the previous action.
func (s *Subject) OtherTimings(h History) (all []History) {
	vary := func(change func(*Step)) {
		other := h
		other.Steps = slices.Clone(h.Steps)
		change(&other.Steps[len(other.Steps)-1])
		all = append(all, other)
	}
	vary(func(last *Step) { last.Down = true })
	for _, after := range s.Work {
		vary(func(last *Step) { last.After = after })
	}
	return all
}

// A chain has minChain to maxChain actions.
const (
	minChain = 3
	maxChain = 5
)

// Chain draws a history of three or more actions, with their timings. It is empty if the actions that
// were drawn cannot follow each other.
func (s *Subject) Chain(r *rand.Rand, actions []Action) (h History) {
	length := minChain + r.IntN(maxChain-minChain+1)
	for draws := 0; len(h.Steps) < length && draws < 10*length; draws++ {
		step := Step{Action: actions[r.IntN(len(actions))]}
		switch timing := r.IntN(6); {
		case timing < 2 && len(s.Work) > 0:
			step.After = s.Work[r.IntN(len(s.Work))]
		case timing == 2:
			step.Down = true
		}
		longer := History{Steps: append(slices.Clone(h.Steps), step)}
		// Only the last action may delete the object.
		if script := longer.Script(&s.Target); !script.Unusable && script.Namespace == "" && (script.current != nil || len(longer.Steps) == length) {
			h = longer
		}
	}
	if len(h.Steps) < minChain {
		return History{}
	}
	return h
}
