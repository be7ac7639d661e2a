package action

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// An Action is something that the user, the cluster or the operator's process does. Each has a file of
// its own, which also registers the histories in which it applies.
type Action interface {
	// perform adds the action's events and its description to a script.
	perform(*Script)
}

// A Step is an action and when it happens.
type Step struct {
	Action Action
	// After is the time since the previous action. A short time makes the action happen while the operator
	// is still working on the previous one. Zero means that the action waits for convergence.
	After time.Duration
	// Down makes the action happen while the operator is not running.
	Down bool
}

// A History is what happens to an object, beginning with its creation. The zero value only creates it.
type History struct {
	// Supplies are the objects of others that exist when the object is created, beyond those that always accompany it.
	Supplies []SuppliedObject
	// Initial are the changes with which the object is created.
	Initial []delta.FieldChange
	Steps   []Step
	// Interval, if not 0, gives the steps fixed times that far apart. A step then happens even if an
	// earlier one was rejected.
	Interval time.Duration
	// Final, if not 0, is how long the run goes on after the last action.
	Final time.Duration
	// Limits, if set, cut the run short earlier than the engine would. Such a run has no verdict.
	Limits engine.Limits
	// Oracle, if set, names the one oracle that judges the history. The others would need further runs, or expect
	// what the history rules out on purpose.
	Oracle string
}

// Sequence returns the history in which each action follows the convergence of the previous one.
func Sequence(actions ...Action) (h History) {
	for _, a := range actions {
		h.Steps = append(h.Steps, Step{Action: a})
	}
	return h
}

// Then returns h with further actions, each of which follows the convergence of the previous one.
func (h History) Then(actions ...Action) History {
	h.Steps = slices.Concat(h.Steps, Sequence(actions...).Steps)
	return h
}

// OnlyCreates reports whether h does no more than create the object as the sample has it.
func (h History) OnlyCreates() bool { return len(h.Supplies)+len(h.Initial)+len(h.Steps) == 0 }

// From returns h for an object that is created with the given changes.
func (h History) From(initial ...delta.FieldChange) History {
	h.Initial = initial
	return h
}

// JudgedBy returns h with only the named oracle.
func (h History) JudgedBy(oracle string) History {
	h.Oracle = oracle
	return h
}

// A Priority orders histories: the lower it is, the likelier the history finds a bug for its cost.
type Priority int

// The priorities. The table historyPlaces of package loop has the meaning of each, and the reason for its position.
const (
	Uncounted Priority = iota - 1
	Urgent
	Dependencies
	Deletions
	Children
	Corrections
	Fields
	Contracts
	Inputs
	Environment
	OtherSamples
	MoreInputs
	MoreFields
	UndoneInputs
	FieldDetails
	Timings
	Rare
	Chains
)

// A Proposal is a history that applies to a subject.
type Proposal struct {
	History
	Priority Priority
	// Racy reports that the last action is also worth trying while the operator is still working, and while
	// the operator is down.
	Racy bool
}

var proposers []func(*Subject) []Proposal

// register adds a function that returns the histories of one action. It returns the function's position,
// so that it can be called from a variable declaration.
func register(propose func(*Subject) []Proposal) int { //nolint:unparam // a declaration needs a result, and discards it
	proposers = append(proposers, propose)
	return len(proposers) - 1
}

// Proposals returns the histories of all actions that apply to s, by priority. oracle.Proposals returns those that
// exist for the sake of one oracle.
func (s *Subject) Proposals() (all []Proposal) {
	for _, propose := range proposers {
		all = append(all, propose(s)...)
	}
	slices.SortStableFunc(all, func(a, b Proposal) int { return int(a.Priority - b.Priority) })
	return all
}
