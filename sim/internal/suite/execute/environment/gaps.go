package environment

import (
	"path"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// remarkGap records what the response to a request of the suite lacks.
func (s *server) remarkGap(r *engine.Request, gap envtest.ServingGap) {
	if r.Process != wire.ActorTest && r.Process != wire.ActorController {
		return
	}
	for _, subject := range gap.Unserved {
		s.remark(wire.Remark{Kind: wire.Unserved, Subject: subject})
	}
	api := gap.Absent
	if !api.Empty() && !s.aggregated[api.Version+"."+api.Group] {
		s.remark(wire.Remark{Kind: wire.AbsentAPI, Subject: path.Join(api.Group, api.Version, api.Resource)})
	}
}
