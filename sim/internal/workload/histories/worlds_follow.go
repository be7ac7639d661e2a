package histories

import (
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
)

// follow spawns the usual actions for a world that has joined the corpus. Its own run has ended with a restart.
func (c *worldCorpus) follow(w world, inputs []history.Input) {
	s := c.subject
	if !w.OnlyCreates() {
		c.thenDelete(history.Inputs, w)
	}
	hasNewWork, borrows := w.OnlyCreates(), false
	for _, in := range inputs {
		if (in.IsChild || in.Borrowed) && c.first("written", in.Kind(), in.IsChild) {
			hasNewWork, borrows = true, borrows || in.Borrowed
		}
	}
	if hasNewWork {
		s.queueHistory(history.Inputs, w.Then(history.DeleteHeld{}).JudgedBy(oracle.CleansUp))
	}
	for _, in := range inputs {
		if in.Kind() == "Node" && (c.first("node") || hasNewWork) { // each sort of child may be placed on the Node
			c.remove(w, in, false)
		}
	}

	switch {
	case borrows:
		s.Novel.keep(&NovelHistory{History: w.Then(history.Delete{}), WholeLife: true, score: wholeLifeScore})
	case len(w.Steps) > 0:
		if _, isWritten := w.Steps[len(w.Steps)-1].Action.(history.SetStatus); isWritten && len(w.run.Failed()) == 0 {
			s.Novel.follow(w.History, w.Script(&s.Target), w.run)
		}
	}
	if len(w.Steps) == 0 {
		c.edit(w)
	}
}

// wholeLifeScore puts the life of a world before all histories that have only reached new code.
const wholeLifeScore = favouredScore / 2
