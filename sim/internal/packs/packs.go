package packs

import (
	"sync"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/scenarios"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/deckhousecheckout"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/kubevirtcheckout"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovncheckout"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// All returns the built-in packs. To add one, create its package and list it here.
func All() []simulator.Pack {
	return []simulator.Pack{
		kubevirt.Pack(),
		deckhouse.Pack(),
		ovn.Pack(),
	}
}

func init() { operator.RegisterProfile(profiles) }

var profiles = sync.OnceValue(func() []*operator.Profile {
	return append(deckhousecheckout.Profiles(), ovncheckout.Profile(), kubevirtcheckout.Profile())
})

// Simulator returns the shared simulator with all built-in packs, scenarios and fixtures.
var Simulator = sync.OnceValue(func() *run.Simulator {
	library := simulator.Pack{Name: "stories", Library: scenario.Library{Scenarios: scenarios.FS, Fixtures: fixtures.FS, Renames: migrate.RenamesOfPacks()}}
	s, err := simulator.New(append(All(), library)...)
	if err != nil {
		panic("packs: " + err.Error())
	}
	return s
})
