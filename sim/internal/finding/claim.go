package finding

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Claim is what further runs or the source code have shown about a violation.
type Claim struct {
	// ID and Cause identify the violation unless its diagnosis finds the mistake in the code. The ID does not depend on
	// the history, the seed or the budget.
	ID    string
	Cause cause.Cause
	// Evident reports that the violation does not depend on the answers of what the operator calls.
	Evident bool
	// Excuse, if set, makes the finding doubtful.
	Excuse oracle.Excuse
	// Wrong, if set, is the difference that the violation is about, although the run may have others.
	Wrong Wrong
	// Title, Conduct and Mark, if set, replace those of the diagnosis.
	Title, Conduct string
	Mark           cause.Mark
}

// A Wrong names an object that a run gets wrong, and the field, without the names of list items or the keys of labels.
type Wrong struct {
	Object engine.Ref
	Field  string
}

// WrongOf returns what a difference is about.
func WrongOf(d state.Difference) Wrong { return Wrong{d.Object, d.Path()} }

// PutFirst moves the difference to the front of its violation in a run. A diagnosis and a title look for it there.
func (w Wrong) PutFirst(r *run.Result) {
	for _, v := range r.Violations {
		if i := slices.IndexFunc(v.Differences, func(d state.Difference) bool { return WrongOf(d) == w }); i > 0 {
			v.Differences[0], v.Differences[i] = v.Differences[i], v.Differences[0]
		}
	}
}
