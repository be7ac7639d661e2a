package rootcause

import (
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// outlivedLease is the Cause.Why of a leader that does not stop. It enters the IDs of findings.
const outlivedLease = "a leader does not stop when it loses the lease"

// outlivesLease reports whether a run fails because a former leader keeps writing. Comparing its
// writes with the reference run would only show that another replica took over.
func (a *Analyzer) outlivesLease(r *simrun.Result) bool {
	failed := a.FirstFailed(r)
	if failed == nil {
		return false
	}
	_, is := a.demand(failed.Name).(*check.LeaderStops)
	return is
}
