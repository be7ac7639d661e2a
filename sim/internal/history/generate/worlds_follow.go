package generate

import (
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// follow spawns the usual actions for a world that has joined the corpus. Its own run has ended with a restart.
func (c *worldCorpus) follow(w world, inputs []action.Input) {
	s := c.subject
	if !w.OnlyCreates() {
		c.thenDelete(action.Inputs, w)
	}
	hasNewWork, borrows := w.OnlyCreates(), false
	for _, in := range inputs {
		if (in.IsChild || in.Borrowed) && c.first("written", in.Kind(), in.IsChild) {
			hasNewWork, borrows = true, borrows || in.Borrowed
		}
	}
	if hasNewWork {
		s.queueHistory(action.Inputs, w.Then(action.DeleteHeld{}).JudgedBy(oracle.CleansUp))
	}
	for _, in := range inputs {
		if in.Kind() == "Node" && (c.first("node") || hasNewWork) { // each sort of child may be placed on the Node
			c.remove(w, in, false)
		}
	}

	c.offerForFaults(w, borrows)
	if len(w.Steps) == 0 {
		c.edit(w)
	}
}
