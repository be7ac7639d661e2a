package summary

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
)

func TestAnUnsettledFailureNamesItsReplay(t *testing.T) {
	l := sampleCollector(t, findings.Judging{})
	race := sampleRace("aaaaaaaa", races.Undecided, time.Second)
	l.AddSearch(&races.SuiteReport{Rounds: 1, Unsettled: []races.Failed{{Race: race}}}, findings.Limits{Budget: 1}, false, searchCommand)
	expectOutcome(t, l, 3, `next vmreplay test --replay a{8} finishes the analysis`)
}

func TestReplayedAdviceFailsNothing(t *testing.T) {
	race := sampleRace("aaaaaaaa", races.ControllerBug, time.Second)
	race.Advice = "hot loop"
	for outcome, pattern := range map[similar.ReplayStatus]string{similar.Fails: `^advice .*Pod.* show a{8}.*; see the advice above$`, similar.Passes: `no longer shows`} {
		l := sampleCollector(t, findings.Judging{})
		l.AddReplayed(l.Built, racefile.Of(l.Built, race), replay.Replayed{Outcome: outcome, Race: race, Failure: &race.Failure})
		expectOutcome(t, l, 0, pattern)
	}
}
