package search

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Cause is the reason why runs fail: the failed Check, and the write (Difference) or the queue Key
// that explains it. All runs whose causes have the same ID make one finding. The Summary method
// describes it for people.
type Cause = cause.Cause

// A Difference is the first Write that only one of a failing and a passing run makes, and what was
// stale or missing in the cache of the Process when it decided.
type Difference = cause.WriteDifference

// Code lists the places in the code under test to look at, the likeliest first. Its Tell method
// returns one sentence for each.
type Code = cause.Suspects

// A Place is one action of the code under test (What), such as a request, with its source positions
// (At).
type Place = cause.CodeAction

// A Mark is the source line at which the operator decides wrongly, and what it does there.
type Mark = cause.Mark

// A Diagnosis is what the path of the code in a failing run shows: the Mistake and its Mark.
type Diagnosis = cause.Diagnosis

// A Rank orders findings by how long their effect lasts. A greater rank is worse, and its String method describes it.
type Rank = consequence.HealingRank

// A Consequence is what a finding does to the users of the operator: minor, wrong-status, drift or outage, as its
// String method says. A greater one is worse. People see it as the rank of the finding.
type Consequence = consequence.Level

// CodeAt returns the code to look at when there is no passing run to compare with: what the processes
// did last before the given time.
func CodeAt(t *engine.Trace, until time.Duration, processes map[string]bool) Code {
	return cause.CodeAt(t, until, processes)
}

// FaultFreeCause returns the cause that a search reports for a check that fails without any fault.
func FaultFreeCause(failed *check.Result) Cause { return cause.FaultFreeCause(failed) }
