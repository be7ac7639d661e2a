package diff

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

// A check that fails without the finding's faults too says nothing about that finding. A finding that has no faults
// needs no such control.
func TestOnlyAReplayWithFaultsNeedsAControl(t *testing.T) {
	faultFree, faulted := &finding.Finding{}, &finding.Finding{Schedule: []engine.Fault{{Point: "operator: update Pod a #1"}}}
	for _, test := range []struct {
		name                string
		finding             *finding.Finding
		with, without, want replayOutcome
		runs                int
	}{
		{"no faults, and it fails", faultFree, replayFails, replayFails, replayFails, 1},
		{"no faults, and it passes", faultFree, replayPasses, replayPasses, replayPasses, 1},
		{"it fails only with the faults", faulted, replayFails, replayPasses, replayFails, 2},
		{"it fails without the faults too", faulted, replayFails, replayFails, replayUnfit, 2},
		{"it passes with the faults", faulted, replayPasses, replayFails, replayPasses, 1},
		{"it does not load", faulted, replayUnfit, replayUnfit, replayUnfit, 1},
	} {
		runs := 0
		got := judgeReplay(test.finding, func(faults bool) replayOutcome {
			if runs++; faults {
				return test.with
			}
			return test.without
		})
		if got != test.want || runs != test.runs {
			t.Errorf("%s: got the outcome %d after %d runs, want %d after %d", test.name, got, runs, test.want, test.runs)
		}
	}
}

func TestAFindingIsNewOnlyOnEvidence(t *testing.T) {
	for e, want := range map[evidence]novelty{
		{onBase: replayPasses}:                  introduced,
		{onBase: replayFails, marked: true}:     inherited,
		{onBase: replayUnfit}:                   undecided,
		{onBase: replayUnfit, searched: true}:   introduced,
		{onBase: replayUnfit, marked: true}:     introduced,
		{onBase: replayUnfit, unrelated: true}:  inherited,
		{onBase: replayPasses, unrelated: true}: undecided,
	} {
		if got := e.novelty(); got != want {
			t.Errorf("%+v: got %d, want %d", e, got, want)
		}
	}
}
