package apiserver

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
)

func TestEntranceRestoresTheRelease(t *testing.T) {
	outer := emulation.Release{Version: kubeversion.Nearest(35)}
	defer outer.Enter(t.Context())()
	earlier := emulation.Release{Version: kubeversion.Nearest(34)}
	for _, release := range []emulation.Release{earlier, {}, earlier} {
		var inside emulation.Release
		release.Entrance().Do(func() { inside = emulation.Current() })
		if after := emulation.Current(); inside != release || after != outer {
			t.Errorf("expected %v and then %v, found %v and then %v", release, outer, inside, after)
		}
	}
}
