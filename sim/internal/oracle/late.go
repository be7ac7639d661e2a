package oracle

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/story"
)

// LateEvent is the name of a timeline event that creates a dependency too late. The reference run creates that object
// before the first custom resource. An object that a spec names needs no such event name, but the oracles cannot
// recognize one that is selected by labels, or whose name only the operator knows.
const LateEvent = "arrives-late"

// awaits reports whether the object that the earlier event creates depends on the object of the later event.
func (h *history) awaits(earlier, later keptEvent) bool {
	return earlier.object.refersTo(later.object) || state.IsCustom(earlier.object.final) &&
		slices.ContainsFunc(h.scenario.Timeline, func(e story.Event) bool { return e.Name == LateEvent && e.Do == later.do })
}
