package shrink

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// This file shrinks the failure of a spec that builds on earlier specs without an Ordered container.

// nearTests is how many tests just before a suspect are taken for its own preparation.
const nearTests = 4

// afterPrerequisites tries the suspect after the tests that it probably builds on, and then after all earlier tests. Only the
// previous test keeps its faults, since those of the others may have failed a test of their own.
func (t *testShrinker) afterPrerequisites() (races.Schedule, bool) {
	if len(t.siblings) > 0 || t.passesAlone() {
		return races.Schedule{}, false
	}
	needs := prerequisiteCounts(t.analysis.Knowledge.Prerequisites)
	previous := len(t.earlier) - 1
	calm := races.Schedule{Entries: t.earlier}.WithoutFaults()
	afterFault := calm.WithFaults(previous, t.earlier[previous].Faults)
	for _, some := range [][]races.FaultedTest{needs.likely(calm.Entries), needs.likely(afterFault.Entries), calm.Entries, afterFault.Entries} {
		suffices := t.suffices(some)
		if !suffices {
			continue
		}
		some = t.withoutNeedless(some)
		for _, e := range some {
			needs[e.Name]++
		}
		return t.after(some), true
	}
	return races.Schedule{}, false
}

// withoutNeedless shrinks a list that suffices. Most of a short list is needed, so removing chunks would waste runs. One
// pass from its end is enough, because a test builds only on earlier ones.
func (t *testShrinker) withoutNeedless(some []races.FaultedTest) []races.FaultedTest {
	if len(some) > 3*nearTests {
		return faults.Fewest(some, t.suffices)
	}
	for i := len(some) - 1; i >= 0; i-- {
		without := slices.Concat(some[:i], some[i+1:])
		suffices := t.suffices(without)
		if suffices {
			some = without
		}
	}
	return some
}

// prerequisiteCounts says for each test how many shrunk failures have needed it to run first.
type prerequisiteCounts map[string]int

// likely returns the earlier tests that were needed most often, and the last few. Without any count, the first few
// stand in for the former.
func (c prerequisiteCounts) likely(earlier []races.FaultedTest) (some []races.FaultedTest) {
	most := 0
	for _, e := range earlier {
		most = max(most, c[e.Name])
	}
	for i, e := range earlier {
		mayBeSetUp := most > 0 || i < nearTests
		isSetUp := c[e.Name] == most && mayBeSetUp
		if isSetUp || i >= len(earlier)-nearTests {
			some = append(some, e)
		}
	}
	return some
}
