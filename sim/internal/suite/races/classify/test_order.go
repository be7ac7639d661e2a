package classify

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// doubtTestOrder needs a run in which only the events of the test's own writes are late. A test often plays another
// controller, or two users, so production may never have that order, or may rightly end in another state after it.
func doubtTestOrder(d defence) (_ analysis.ControlVerdict, holds bool) {
	run, blame := d.Operations(), d.blame
	if blame.Class != races.ControllerBug || !runquery.DelaysOnlyTestWrites(run) || blame.NeedsEveryEvent {
		return analysis.ControlVerdict{}, false
	}
	if !blame.LosesWakeUp {
		const isSticky = "the controller only sees the test's own writes late, and may keep a decision on purpose: if it does, let the test wait for the cache"
		return analysis.Undecided(append(slices.Clip(blame.Evidence), isSticky)...), true
	}
	read := runquery.ReconciledBeforeItsEvent(run)
	if read == nil { // a dependency is late, which its controller must expect
		return analysis.ControlVerdict{}, false
	}
	playsController := fmt.Sprintf("another object makes the controller reconcile %s before the cache has it: "+
		"if only a controller with the same cache creates that other object in production, only the test has this race", runquery.ObjectOf(read))
	return analysis.Undecided(append(slices.Clip(blame.Evidence), playsController)...), true
}
