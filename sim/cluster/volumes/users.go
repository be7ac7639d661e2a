package volumes

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// users are the pods that name a claim, by its key and their names. They are no view: that would
// cost a step for each write of any pod.
type claimUsers map[string]map[string]*standin.Pod

// follow keeps them up to date, and tells of each claim whose pods have changed.
func (u claimUsers) follow(h standin.Host, changed func(claim string)) error {
	return h.Follow(standin.KindPod, func(c engine.Change) {
		last := cmp.Or(c.After, c.Before)
		for _, claim := range standin.ClaimsOf(last) {
			if u[claim] == nil {
				u[claim] = map[string]*standin.Pod{}
			}
			if delete(u[claim], c.Ref.Name); c.After != nil {
				u[claim][c.Ref.Name] = standin.ReadPod(last)
			}
			changed(claim)
		}
	})
}

func (u claimUsers) any(claim engine.Ref, is func(*standin.Pod) bool) bool {
	for _, pod := range u[claim.Key()] {
		if is(pod) {
			return true
		}
	}
	return false
}
