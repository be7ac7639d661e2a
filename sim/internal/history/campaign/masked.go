package campaign

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// noteMasked tells the user once about each field that a mask has hidden from the named comparison. A mask may hide a
// real mistake, and only the operator's author can tell.
func noteMasked(log *render.Log, comparison string, all []state.Masked) {
	for _, m := range all {
		if text := "from " + comparison + ": " + m.String(); log.FirstTime(text) {
			log.Notify(render.Masked, text)
		}
	}
}
