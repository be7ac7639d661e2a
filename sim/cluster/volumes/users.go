package volumes

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// claimUsers holds the pods that refer to each PVC, by claim key and pod name. It is not a
// watch-based cache (standin.View), because that would add a simulation step for every write of any
// pod.
type claimUsers map[string]map[string]*standin.Pod

// follow keeps u up to date, and calls changed for each claim whose pods changed.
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
