package racefile

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// ViewOfTest returns the view of one test and its subtests, in a run without faults.
func ViewOfTest(s *suite.BuiltSuite, r *suite.SuiteResult, test *suite.TestRun) *View {
	part := *r
	part.Tests = nil
	for _, t := range r.Tests {
		isDuringTest := test.Start <= t.Start && t.Start <= endOf(test, r) // -count repeats the names
		isSubtest := t.Name != test.Name && t.IsWithin(test.Name) && isDuringTest
		if t == test || isSubtest {
			part.Tests = append(part.Tests, t)
		}
	}
	v := &View{Run: &part, Test: test, suite: s, race: &races.Race{}}
	v.unfolded, v.notes = rowsOf(&part, test)
	v.Rows = fold(v.unfolded)
	part.Elapsed = max(endOf(test, r), v.Rows[len(v.Rows)-1].At)
	return v
}
