package check

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Check is one assertion about a run.
type Check struct {
	Name string
	// Title and Effect describe a failure of the check in plain words, for its finding. Both are optional.
	Title, Effect string
	// Written restricts the check to runs that have only the faults in the scenario file; a search
	// skips it. It is the keyword skipInSearch.
	Written bool
	// Variants restricts the check to these variants; empty means all.
	Variants []string
	Demand   Demand
	Pos      syntax.Pos
	// AllowAbsent declares that the check may pass because an object, a list item or a key never exists.
	AllowAbsent bool `json:",omitempty"`
}

// A Demand is the assertion of a check. Each implementation has its own file, which registers its
// keyword in Words and defines its fields, its description and how it is evaluated.
type Demand interface {
	syntax.Part
	Traits() Traits
	// watch returns the object that evaluates the assertion during one run.
	watch(*compiled) checkState
}

// Words is the table of check keywords.
var Words = &syntax.Table{Family: "check", In: "expect"}

// Traits are the properties of a check's assertion that the Monitor and the search need to know.
type Traits struct {
	// Condition is the expression that the check evaluates, if it has one.
	Condition syntax.Expr
	// From is the instant from which the check applies. If Cause is set instead, the check applies
	// from the first time that this expression is true.
	From  syntax.Instant
	Cause syntax.Expr
	// Lasts is how long the run must continue after the check starts to apply.
	Lasts time.Duration
	// Exact is set for checks of exact times or request counts. Added faults would change those, so
	// a search skips such checks.
	Exact bool
	// End is set for checks of a run's end result. They cannot be evaluated if a timeline event did
	// not happen.
	End bool
	// Recurs is set for checks of periodic work. Their failures have the same cause, whichever
	// period fails.
	Recurs bool
}

// Searchable reports whether the check still applies when a search adds faults to the run.
func (c *Check) Searchable() bool { return !c.Written && !c.Demand.Traits().Exact }

// MadeFor reports whether the check applies to runs of the given variant.
func (c *Check) MadeFor(variant string) bool {
	return len(c.Variants) == 0 || slices.Contains(c.Variants, variant)
}

// A checkState holds the progress of one check during a run.
type checkState interface {
	// update is called at the start of the run, with a nil step, and after each step that may have
	// changed a condition or that ran a timeline event.
	update(m *Monitor, at time.Duration, step *engine.Step)
	finish(m *Monitor, t *engine.Trace) Result
	check() *Check
}

// atEnd is the state of a check that is evaluated from the trace when the run has ended.
type atEnd struct {
	*compiled
	evaluate func(*compiled, *Monitor, *engine.Trace) Result
}

func (atEnd) update(*Monitor, time.Duration, *engine.Step) {}

func (a atEnd) finish(m *Monitor, t *engine.Trace) Result { return a.evaluate(a.compiled, m, t) }
