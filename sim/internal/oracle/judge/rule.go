package judge

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
)

// A rule is the check of one oracle.
type rule struct {
	// suspects returns the differences that the oracle objects to, or why it cannot tell. It passes them through
	// judge.unclaimed, to skip those of the more specific oracles.
	suspects func(*judge) ([]state.Diff, simrun.Reason)
	// ifUnfinished, if set, replaces suspects for a run that has no end state.
	ifUnfinished func(*judge) []state.Diff
	// spoilsReference, if set, reports that a reference run has a breach which the end of the judged run lacks. The two
	// states then differ only as a consequence, so no oracle compares them.
	spoilsReference func(j *judge, fresh, end state.Snapshot) bool
}

// A registration is an oracle with its rule.
type registration struct {
	oracle.Definition
	rule
}

// oracles lists the oracles by their order.
var oracles []registration

// register adds an oracle. Its result lets a file call it in a declaration.
func register(d oracle.Definition, r rule) struct{} { //nolint:unparam // a declaration needs a result, and discards it
	oracle.Register(d)
	oracles = append(oracles, registration{d, r})
	slices.SortFunc(oracles, func(a, b registration) int { return cmp.Compare(a.Order, b.Order) })
	return struct{}{}
}
