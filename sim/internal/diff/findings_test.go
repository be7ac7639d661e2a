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
		with, without, want finding.RevisionPresence
		runs                int
	}{
		{"no faults, and it fails", faultFree, finding.Present, finding.Present, finding.Present, 1},
		{"no faults, and it passes", faultFree, finding.Absent, finding.Absent, finding.Absent, 1},
		{"it fails only with the faults", faulted, finding.Present, finding.Absent, finding.Present, 2},
		{"it fails without the faults too", faulted, finding.Present, finding.Present, finding.PresenceUnknown, 2},
		{"it passes with the faults", faulted, finding.Absent, finding.Present, finding.Absent, 1},
		{"it does not load", faulted, finding.PresenceUnknown, finding.PresenceUnknown, finding.PresenceUnknown, 1},
	} {
		runs := 0
		got := judgeReplay(test.finding, func(faults bool) finding.RevisionPresence {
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
	for e, want := range map[evidence]finding.ChangeOrigin{
		{onBase: finding.Absent}:                           finding.Introduced,
		{onBase: finding.Present, marked: true}:            finding.Inherited,
		{onBase: finding.PresenceUnknown}:                  finding.UnknownOrigin,
		{onBase: finding.PresenceUnknown, searched: true}:  finding.Introduced,
		{onBase: finding.PresenceUnknown, marked: true}:    finding.Introduced,
		{onBase: finding.PresenceUnknown, unrelated: true}: finding.Inherited,
		{onBase: finding.Absent, unrelated: true}:          finding.UnknownOrigin,
	} {
		if got := e.origin(); got != want {
			t.Errorf("%+v: got %d, want %d", e, got, want)
		}
	}
}
