package planning

import (
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An Involvement says which of a test's trials belong to the plan of a change.
type Involvement int

// The values of Involvement. Each has more trials than the one before it.
const (
	// Unrelated is a test that cannot meet the change. It has no planned trial.
	Unrelated Involvement = iota
	// Exposed is a test that depends on a changed input, such as a CRD, or that runs before an edited test. It has its broad trials.
	Exposed
	// RunsChange is a test that runs a changed function or one of its callers. It also has the trials at those functions.
	RunsChange
	// Searched is a test that has all the trials of a search without a change.
	Searched
	// Edited is a new or edited test, or the test after one. It has a trial for each of its aims, even if another test has that
	// aim too, because an old race may fail only the new test.
	Edited
)

// InvolvementOf returns the involvement of the test with a name.
func (all *SearchedSuite) InvolvementOf(test string) Involvement {
	if all.Scope == nil {
		return Searched
	}
	return all.Scope.involvement[test]
}

// Through returns an aim that also knows whether one of the whole stacks of its operations can meet the change.
func (all *SearchedSuite) Through(aim Aim, stacks ...[]wire.StackLine) Aim {
	aim.meetsChange = all.Scope != nil && slices.ContainsFunc(stacks, all.Scope.isOnStack)
	return aim
}

// PlannedAims returns those aims of a test's trial that the plan has to cover. isBroad reports that the trial is one of the few
// that find most.
func (all *SearchedSuite) PlannedAims(test string, aims []Aim, isBroad bool) []Aim {
	involvement := all.InvolvementOf(test)
	switch {
	case involvement == Unrelated:
		return nil
	case involvement == Searched:
		return aims
	case involvement == Edited, isBroad:
		return ownAims(test, aims)
	case involvement == RunsChange:
		return slices.DeleteFunc(slices.Clone(aims), func(aim Aim) bool { return !aim.meetsChange })
	}
	return nil
}

// ownAims returns aims that no other test has, so that the plan cannot cover them elsewhere.
func ownAims(test string, aims []Aim) (own []Aim) {
	for _, aim := range aims {
		digest := fnv.New64a()
		fmt.Fprint(digest, aim.key, " in ", test)
		own = append(own, Aim{key: TrialKey(digest.Sum64()), nearness: aim.nearness})
	}
	return own
}

// PlannedKeys returns those trials of a test that belong to the plan, for a kind of fault that has no aims. The first trial is
// the test's broad one.
func (all *SearchedSuite) PlannedKeys(test string, keys []TrialKey) []TrialKey {
	switch all.InvolvementOf(test) {
	case Unrelated:
		return nil
	case Exposed:
		return keys[:min(len(keys), 1)]
	}
	return keys
}
