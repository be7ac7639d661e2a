package search

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

func TestNextCandidatesAreThoseThatShrinkTries(t *testing.T) {
	var schedule fault.Schedule
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		schedule = append(schedule, engine.Fault{Point: "p: get Pod " + name + " #1", Delay: 20 * time.Second})
	}
	answers := map[string]bool{}
	var promised []fault.Schedule // by the last call, unless its candidate failed
	small := Shrink(schedule, func(candidate fault.Schedule) bool {
		next := nextCandidates(schedule, answers, 2)
		if identify(next[0]) != identify(candidate) || len(promised) > 0 && identify(promised[0]) != identify(candidate) {
			t.Errorf("Shrink tries %v; the forecast is %v, and was %v", candidate, next, promised)
		}
		fails := slices.ContainsFunc(candidate, func(f engine.Fault) bool { return f.Point == schedule[3].Point && f.Delay >= time.Second })
		if answers[identify(candidate)], promised = fails, next[1:]; fails {
			promised = nil
		}
		return fails
	})
	if len(small) != 1 || len(nextCandidates(schedule, answers, 2)) != 0 {
		t.Errorf("want one fault and no further candidate, found %v and %v", small, nextCandidates(schedule, answers, 2))
	}
}
