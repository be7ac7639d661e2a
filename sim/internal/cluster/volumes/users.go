package volumes

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// claimUsers holds the pods that refer to each PVC, by claim key and pod name. It is not a
// watch-based cache (fakekit.View), because that would add a simulation step for every write of any
// pod.
type claimUsers map[string]map[string]*fakekit.Pod

// follow keeps u up to date, and calls changed for each claim whose pods changed.
func (u claimUsers) follow(h fakekit.Host, changed func(claim string)) error {
	return h.Follow(fakekit.KindPod, func(c engine.Change) {
		last := cmp.Or(c.After, c.Before)
		for _, claim := range fakekit.ClaimsOf(last) {
			if u[claim] == nil {
				u[claim] = map[string]*fakekit.Pod{}
			}
			if delete(u[claim], c.Ref.Name); c.After != nil {
				u[claim][c.Ref.Name] = fakekit.ReadPod(last)
			}
			changed(claim)
		}
	})
}

func (u claimUsers) any(claim engine.Ref, is func(*fakekit.Pod) bool) bool {
	for _, pod := range u[claim.Key()] {
		if is(pod) {
			return true
		}
	}
	return false
}
