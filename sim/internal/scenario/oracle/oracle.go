package oracle

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// The names of the oracles that compare runs. Other packages know an oracle of a contract only by its Traits.
const (
	PathIndependent       = check.PathIndependent
	Recovers              = check.Recovers
	Repairs               = check.Repairs
	CleansUp              = check.CleansUp
	RestartChangesNothing = check.RestartChangesNothing
)

// An Oracle is one rule that a run must obey: its wording, the histories that it needs, and its check.
type Oracle struct {
	// Name appears in the IDs of findings, and must not change.
	Name string
	// Holds is the message if nothing is found, and Fails the first line of the message otherwise.
	Holds, Fails string
	// Premise is a noun phrase for what a run needs for the oracle to be able to fail. suspects sets judge.hasPremise when it
	// finds that in the run.
	Premise string
	// SuitsCron is true if the oracle also applies to a sample with a cron schedule, whose children come and go.
	SuitsCron bool
	// HasExcuses is true if the oracle may find differences together with an Excuse.
	HasExcuses bool
	// Describe is set if the oracle is that of a contract.
	Describe func(Difference) Breach
	// Proposals, if set, returns histories that only this oracle judges, and that are queued among those of the actions.
	Proposals func(*action.Subject) []action.Proposal
	// Plan, if set, queues such histories too. It knows more about the subject, and can look at their results.
	Plan func(*Pass)
	// Traits tell other packages how to treat a violation.
	Traits Traits

	// suspects returns the differences that the oracle objects to, or why it cannot tell. It passes them through
	// judge.unclaimed, to skip those of the more specific oracles.
	suspects func(*judge) ([]state.Diff, run.Reason)
	// describeLine, if set, words a difference for the message of the check, in place of Difference.String.
	describeLine func(Difference) string
	// ifUnfinished, if set, replaces suspects for a run that has no end state.
	ifUnfinished func(*judge) []state.Diff
	// spoilsReference, if set, reports that a reference run has a breach which the end of the judged run lacks. The two
	// states then differ only as a consequence, so no oracle compares them.
	spoilsReference func(j *judge, fresh, end state.Snapshot) bool
}

// Summary returns a sentence that says what a violation of the named oracle means, or "" if there is no such oracle.
// It is the title of a finding for which nothing more specific is known.
func Summary(name string) string { return strings.TrimSuffix(named(name).Fails, ":") }

// JudgesEdits reports whether the named oracle blames a difference on an edit of the user.
func JudgesEdits(name string) bool { return name == PathIndependent || name == Recovers }
