package rootcause

import "github.com/vmreplay/vmreplay/sim/internal/simrun"

// A Divergence is a Difference with its position in the two runs.
type Divergence struct {
	Difference
	// Step is the index, in the failing run, of the extra write, or of the watch event that should have
	// led to the omitted write.
	Step int
	// ReferenceStep is the index of the omitted write in the reference run.
	ReferenceStep int
}

// Divergence is like Difference, and also says at which steps the runs differ.
func (a *Analyzer) Divergence(failing *simrun.Result) (_ Divergence, ok bool) {
	d, at, ok := a.compare(failing)
	return Divergence{Difference: d, Step: at.step, ReferenceStep: at.write}, ok
}
