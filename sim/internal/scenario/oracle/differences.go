package oracle

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A run.OracleFailure is expressed in these types of package state.
type (
	// A State is the cluster at one moment of a run.
	State = state.Snapshot
	// A Difference is one way in which a state differs from the expected one.
	Difference = state.Difference
	// A Change is the way in which an object or a field differs.
	Change = state.Change
)

// The changes.
const (
	Missing   = state.Missing
	Extra     = state.Extra
	Changed   = state.Changed
	Recreated = state.Recreated
	Stuck     = state.Stuck
)

// The ways in which a status is not true that an exported test can check.
const (
	ListedTwice  Change = "listed-twice"
	FalselyReady Change = "falsely-ready"
	Miscounted   Change = "miscounted"
)

// Compare returns how found differs from expected in what the processes under test wrote, in the
// status of the user's objects and in the health of pods, the most telling difference first.
func Compare(expected, found State, waivers []Waiver) []Difference {
	c := state.Comparison{Expected: expected, Found: found}
	return state.Ranked(Unwaived(c.Diffs(), waivers))
}
