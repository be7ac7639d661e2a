package findings

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// The base is asked only about the races that nothing accepts, so Accepts has to foresee what the baseline does to the report.
func TestARaceIsAcceptedExactlyIfItsFindingIs(t *testing.T) {
	race := newRace("aaaaaaaa", races.TestRace)
	race.OtherIDs = races.OtherIDs{Former: "11111111", Alias: "22222222", Superseded: []string{"33333333"}}
	for _, id := range []string{race.ID, "11111111", "22222222", "33333333", "44444444"} {
		for _, test := range []string{"", race.Test.Name, "another test"} {
			l := collectorIn(newModule(t), "till", &Judging{Baseline: []finding.Known{{ID: id, Test: test}}})
			isAccepted := l.Accepts(race)
			addSearch(l, races.SuiteReport{Rounds: 2, Races: []*races.Race{race}})
			if passes := Conclude(t.Context(), l.Judging, []*SuiteCollector{l}).Verdict.Passed(); passes != isAccepted {
				t.Errorf("the entry %s for the test %q: the search passes: %v, but the race is accepted: %v", id, test, passes, isAccepted)
			}
		}
	}
}
