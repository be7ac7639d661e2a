package oracle

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// The names of the oracles that compare runs. Other packages know an oracle of a contract only by its Traits.
const (
	PathIndependent       = check.PathIndependent
	Recovers              = check.Recovers
	Repairs               = check.Repairs
	CleansUp              = check.CleansUp
	RestartChangesNothing = check.RestartChangesNothing
)

// An oracle finds one kind of violation.
type oracle struct {
	// name appears in the IDs of findings, and must not change.
	name string
	// order is lower for a more specific oracle. If two oracles see the same difference, the more specific one reports it.
	order int
	// holds is the message if nothing is found, and fails the first line of the message otherwise.
	holds, fails string
	// suspects returns the differences that the oracle objects to, or why it cannot tell. It passes them through
	// judge.unclaimed, to skip those of the more specific oracles.
	suspects func(*judge) ([]state.Diff, simrun.Reason)
	// ifUnfinished, if set, replaces suspects for a run that has no end state.
	ifUnfinished func(*judge) []state.Diff
	// suitsCron is true if the oracle also applies to a sample with a cron schedule, whose children come and go.
	suitsCron bool
	// hasExcuses is true if suspects may return differences together with an excuse: see excuse.go.
	hasExcuses bool
	// describe is set if the oracle is that of a contract: see contract.go.
	describe func(Difference) Breach
	// spoilsReference, if set, reports that a reference run has a breach which the end of the judged run lacks. The two
	// states then differ only as a consequence, so no oracle compares them.
	spoilsReference func(j *judge, fresh, end State) bool
	// proposals, if set, returns histories that only this oracle judges, and that are queued among those of the actions.
	proposals func(*history.Subject) []history.Proposal
	// plan, if set, queues such histories too. It knows more about the subject, and can look at their results.
	plan func(*Pass)
	// traits tell other packages how to treat a violation.
	traits Traits
}

// oracles lists the oracles by their order.
var oracles []oracle

// register adds an oracle. Its result lets a file call it in a declaration.
func register(o oracle) oracle { //nolint:unparam // a declaration needs a result, and discards it
	oracles = append(oracles, o)
	slices.SortFunc(oracles, func(a, b oracle) int { return cmp.Compare(a.order, b.order) })
	return o
}

// Summary returns a sentence that says what a violation of the named oracle means, or "" if there is no such oracle.
// It is the title of a finding for which nothing more specific is known.
func Summary(name string) string { return strings.TrimSuffix(named(name).fails, ":") }

// named returns the oracle with a name, or the zero value.
func named(name string) oracle {
	if i := slices.IndexFunc(oracles, func(o oracle) bool { return o.name == name }); i >= 0 {
		return oracles[i]
	}
	return oracle{}
}

// JudgesEdits reports whether the named oracle blames a difference on an edit of the user.
func JudgesEdits(name string) bool { return name == PathIndependent || name == Recovers }
