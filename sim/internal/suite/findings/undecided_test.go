package findings

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

func TestMergeJudgesAnUndecidedRaceByItsOwnFlags(t *testing.T) {
	onlyBugs := Judging{FailOn: finding.ControllerBugLevel}
	knowsRace := Judging{FailOn: finding.ControllerBugLevel, Baseline: []finding.Known{{ID: "eeeeeeee"}}}
	for name, c := range map[string]struct {
		shard, merge Judging
		want         int
	}{
		"only merge has --fail-on":     {Judging{}, onlyBugs, 3},
		"only the shard has --fail-on": {onlyBugs, Judging{}, 1},
		"only merge has the baseline":  {onlyBugs, knowsRace, 0},
	} {
		shard := searched(t, c.shard, races.SuiteReport{Rounds: 2, Races: []*races.Race{newRace("eeeeeeee", races.Undecided)}})
		merged, err := Merge(t.Context(), c.merge, shard.Reports)
		if err != nil {
			t.Fatal(err)
		}
		if got := merged.Verdict.Code().Int(); got != c.want {
			t.Errorf("%s: want exit code %d, got %d", name, c.want, got)
		}
		if isRed := !merged.runs(t.Context())[0].AsExpected(); isRed != (c.want != 0) {
			t.Errorf("%s: the exit code is %d, but whether the report is red is %v", name, c.want, isRed)
		}
	}
}
