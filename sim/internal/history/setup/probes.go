package setup

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// withoutCRDs is an attempt from before the Repairer added CRDs, with the CRDs of that time.
//
// An operator may ask for a kind only to learn what type of cluster it runs in. If the kind is served, the operator
// expects the rest of that platform too, and may get less far than without the kind.
type withoutCRDs struct {
	Attempt
	crds []objects.RepositoryObject
}

// onlyProbes reports whether the operator has got further CRDs since the attempt, although the sample was ready without them.
func (w *withoutCRDs) onlyProbes(o *discover.Operator) bool {
	return len(o.CRDs) > len(w.crds) && w.Ready() && len(w.Result.Exits) == 0 && !slices.Contains(w.Result.Failed(), check.Unserved)
}

// isHarmed reports whether an attempt is blocked. A panic does not count, because it may be a bug in the code that the
// added CRDs have switched on.
func isHarmed(a *Attempt) bool {
	if a.trace != nil && len(a.trace.Recovered) > 0 || a.exit() != nil && a.exit().Panicked {
		return false
	}
	return !a.Ready() || a.exit() != nil
}

// withdrawCRDs removes the CRDs that have led to the attempt a, and keeps them from being added again.
func (b bench) withdrawCRDs(before *withoutCRDs, a *Attempt) {
	o := b.chooser.Subject.Operator
	var names []string
	for _, d := range o.CRDs[len(before.crds):] {
		names = append(names, d.GetName())
	}
	o.CRDs, o.Absent = slices.Clip(before.crds), append(o.Absent, names...)
	b.chooser.Log.Notify(render.Skipped, "the CRDs "+strings.Join(names, ", ")+", because the operator only probes for them; with them:", a.Shortfall()...)
}
