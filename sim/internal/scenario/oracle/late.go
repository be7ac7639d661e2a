package oracle

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// awaits reports whether the object that the earlier event creates depends on the object of the later event.
func (h *userHistory) awaits(earlier, later keptEvent) bool {
	return earlier.object.refersTo(later.object) || state.IsCustom(earlier.object.final) &&
		slices.ContainsFunc(h.scenario.Timeline, func(e scenario.Event) bool { return e.Name == action.LateEvent && e.Do == later.do })
}
