// Package packs lists the packs that come with the module: the only place that
// knows all of them.
package packs

import (
	"sync"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/scenarios"
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/packs/deckhouse"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt"
	"github.com/vmreplay/vmreplay/sim/packs/ovn"
	"github.com/vmreplay/vmreplay/sim/story"
)

// All are the packs. To add one, write its folder and list it here.
func All() []sim.Pack {
	return []sim.Pack{
		kubevirt.Pack(),
		deckhouse.Pack(),
		ovn.Pack(),
	}
}

// Simulator is one with all packs, and with the stories of the project.
var Simulator = sync.OnceValue(func() *sim.Simulator {
	stories := sim.Pack{Name: "stories", Library: story.Library{Scenarios: scenarios.FS, Fixtures: fixtures.FS, Renames: Renames()}}
	s, err := sim.New(append(All(), stories)...)
	if err != nil {
		panic("packs: " + err.Error())
	}
	return s
})
