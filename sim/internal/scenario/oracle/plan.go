package oracle

import (
	"iter"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A Pass is what the plan of an oracle works with, for one subject. Package generate fills it in. Only that oracle
// judges the histories of its plan.
type Pass struct {
	*action.Subject
	Creation Creation
	// Costly reports that the first pass over the subject's fields takes long.
	Costly bool
	// UseOf returns how the operator's code uses a field, as far as the runs so far tell.
	UseOf func(delta.Path) FieldFacts

	// Queue adds a history on whose result nothing depends. Its breaches are shrunk and reported.
	Queue func(action.Priority, action.History)
	// QueueCombined is like Queue for a history with many changes. If those are not accepted together, each half of them
	// gets a history.
	QueueCombined func(action.Priority, action.History)
	// Spawn adds a task, which looks at the results of its histories.
	Spawn func(action.Priority, func(*PlanTask))
	// OnFailingEdit adds a function that learns of each edit of a survey after which the operator keeps logging an
	// error. cause is as from CauseOf.
	OnFailingEdit func(func(changes []delta.FieldChange, cause string))
	// OnFieldEdit adds a function that learns of each accepted edit of a survey that gives one field its first value.
	OnFieldEdit func(func(f *delta.FieldChanges, before, after State))
	// OnWorld adds a function that learns of each world that joins the corpus, beginning with that of the plain sample.
	OnWorld func(func(*InputWorld))
	// Remark tells the user what is worth knowing, but no mistake.
	Remark func(string)
}

// An InputWorld is the sample with one state of the objects that the operator reads.
type InputWorld struct {
	// History leads to the world, and End is the state of the cluster after that history.
	action.History
	End State
	// Inputs are the objects that the operator reads, its children included.
	Inputs []action.Input
	// Generated returns a new value for each field that the code reads in an input.
	Generated func(action.Input) []delta.FieldChange
}

// A Creation is what the run shows that only creates the sample.
type Creation struct {
	Trace *engine.Trace
	// Kinds are the kinds that the operator creates, and Errors the causes of the errors that it logs even then.
	Kinds, Errors map[string]bool
	// Troubled reports that a pod or a status shows an error even then.
	Troubled bool
}

// FieldFacts is the part of a coverage.FieldUse that plans need. The zero value means that the use is unknown.
type FieldFacts struct {
	// Unread reports that no code reads the field, and Indexed that the code picks an item of it by a variable.
	Unread, Indexed bool
	// DisabledBy is the condition that keeps every read from running.
	DisabledBy string
	// Declared is where the field is declared, and Shown the line to show for it.
	Declared, Shown CodeLine
}

// IsUnused reports whether no code that can run reads the field.
func (u FieldFacts) IsUnused() bool { return u.Unread || u.DisabledBy != "" }

// A CodeLine is a place in the operator's source code. Function may be empty.
type CodeLine struct {
	File, Function string
	Number         int
}

// A PlanTask is a plan's handle on the search. Other tasks execute while one of its functions waits.
type PlanTask struct {
	// Try runs a history. Every shard runs it, because later histories depend on the result. Its breaches are reported
	// as those of Pass.Queue are, unless the oracle has the trait NeedsEvidence.
	Try func(action.History) TryResult
	// Requeue puts the task behind the other tasks of a priority.
	Requeue func(action.Priority)
	// AwaitBefore waits until the subject has no task whose priority comes before the given one.
	AwaitBefore func(action.Priority)
	// Report reports a breach, unless its mistake is known.
	Report func(BreachEvidence)
}

// A TryResult is the result of PlanTask.Try.
type TryResult struct {
	// Run is nil unless the history has happened as planned.
	Run *run.Result
	// LeftOut reports that the history has got no run, for lack of budget or time.
	LeftOut bool
	// Fatal reports a failure that keeps the oracle from judging the run, such as a panic.
	Fatal bool
	// Found holds the differences that the oracle has found.
	Found []Difference
}

// IsJudged reports whether the history has happened as planned, and the oracle could judge its run.
func (o TryResult) IsJudged() bool { return o.Run != nil && !o.Fatal }

// BreachEvidence is a breach, with what further runs or the source code have shown about it.
type BreachEvidence struct {
	Difference Difference
	// Run has the difference, and History is the smallest history that is known to have it.
	Run     *run.Result
	History action.History
	// Mistake and Title, if set, replace those of the Breach.
	Mistake, Title string
	// Marked, if set, is the line at fault, and Conduct says what the operator does there.
	Marked  CodeLine
	Conduct string
	// Excuse, if set, makes the finding doubtful.
	Excuse Excuse
	// Origin, if set, is a line that causes the breach. A further breach with the same origin only adds its field to the
	// finding of the first.
	Origin CodeLine
}

// Plans yields the name and the plan of each oracle that has one, in the order in which their histories are queued.
func Plans() iter.Seq2[string, func(*Pass)] {
	return func(yield func(string, func(*Pass)) bool) {
		for _, long := range []bool{false, true} {
			for _, o := range oracles {
				if o.Plan != nil && o.Traits.WaitsForTimers == long && !yield(o.Name, o.Plan) {
					return
				}
			}
		}
	}
}

// Proposals returns the proposals of all oracles for s, those of the most general oracle first.
func Proposals(s *action.Subject) (all []action.Proposal) {
	for _, o := range slices.Backward(oracles) {
		if o.Proposals == nil {
			continue
		}
		for _, p := range o.Proposals(s) {
			p.History = p.JudgedBy(o.Name)
			all = append(all, p)
		}
	}
	return all
}
