package triage

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/workload/upgrade"
)

// consequence ranks a hazard. A restart of the pods and a hot loop are not minor, because the upgrade brings them to
// every cluster that runs the operator.
func (h *Hazard) consequence() consequence.Level {
	if h.Type == upgrade.Orphaned && h.Run != nil {
		return consequence.OfLeftover(h.Run, h.Object)
	}
	return max(consequence.Estimate(string(h.Type), h.Rank), consequence.Drift)
}
