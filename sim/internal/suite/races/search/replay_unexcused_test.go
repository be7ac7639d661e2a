package search

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
)

func TestAReplayFailsForAnyFailureWithoutAnExcuse(t *testing.T) {
	sleepsInHelper := func(p *play) {
		sleepingSpec(p)
		if p.Failure != nil {
			p.Failure.Place.File = "helpers.go"
			p.Failure.Stack[0].File = "helpers.go"
		}
	}
	for name, c := range map[string]struct {
		before, after func(*play)
		isAccepted    bool
		want          similar.ReplayStatus
	}{
		"a sleep in another file":  {hastySpec, sleepsInHelper, false, similar.FailsNearby},
		"an accepted race":         {hastySpec, sleepsInHelper, true, similar.Passes},
		"a fix":                    {hastySpec, soundSpec, false, similar.Passes},
		"a failure with an excuse": {swallowingController, countingSpec, false, similar.Passes},
	} {
		saved := newModel(t, modelSpec{"spec", c.before}).onlyRace()
		m := newModel(t, modelSpec{"spec", c.after})
		r, err := replay.Run(t.Context(), m.BuiltSuite, saved, m.run, 2)
		if err != nil {
			t.Fatal(err)
		}
		r = r.CountingAnyFailure(func(*races.Race) bool { return c.isAccepted })
		racestest.ExpectEqual(t, name, r.Outcome, c.want)
	}
}
