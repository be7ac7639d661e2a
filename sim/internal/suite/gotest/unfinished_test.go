package gotest

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

func TestAnUnsettledFailureNamesItsReplay(t *testing.T) {
	l := sampleLedger(t, Judging{})
	race := sampleRace("aaaaaaaa", races.Undecided, time.Second)
	l.addSearch(&races.SuiteReport{Rounds: 1, Unsettled: []races.Failed{{Race: race}}}, Limits{Budget: 1}, false)
	expectOutcome(t, l, exitNoVerdict, `--replay a{8} finishes the analysis`)
}

func TestReplayedAdviceFailsNothing(t *testing.T) {
	race := sampleRace("aaaaaaaa", races.ControllerBug, time.Second)
	race.Advice = "hot loop"
	for outcome, pattern := range map[races.RaceStatus]string{races.Fails: `^advice .*Pod.* show a{8}.*; see the advice above$`, races.Passes: `no longer shows`} {
		l := sampleLedger(t, Judging{})
		l.addReplayed(l.built, racefile.Of(l.built, race), races.Replayed{Outcome: outcome, Race: race, Failure: &race.Failure})
		expectOutcome(t, l, exitPassed, pattern)
	}
}

func TestATitleHasBothEndsOfALongName(t *testing.T) {
	var race races.Race
	race.Test.Name = "The reconciler of restores in a namespace with a quota should delete the claim"
	if got, want := titleOf(&race), `"The … with a quota should delete the claim" fails`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
