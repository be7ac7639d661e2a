package faults

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// swaps reports whether a schedule changes the order of the timeline events.
func swaps(p *Player, s fault.Schedule) bool {
	return !slices.IsSortedFunc(p.run(s).Events, func(a, b run.DoneEvent) int { return a.Index - b.Index })
}

func TestOnlyAFreeEventIsMovedPastAnother(t *testing.T) {
	text, err := os.ReadFile(webScenario)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		time             string
		reorders, isFree bool
	}{
		"a time":               {time: "at: 1s"},
		"a condition":          {time: "when: \"true\"\n    after: 1s", isFree: true},
		"a generated scenario": {time: "at: 1s", reorders: true, isFree: true},
	} {
		loaded, _, err := read(scenarioFile(t, strings.NewReplacer("at: 1s", c.time, "name: web\n", "name: story\n").Replace(string(text))))
		if err != nil {
			t.Fatal(err)
		}
		p, err := NewPlayer(t, Setting{Scenario: loaded, Variant: "none", Seed: 1, Reorders: c.reorders, Subjects: []run.RunnableController{web}})
		if err != nil {
			t.Fatal(err)
		}
		isMoved := slices.ContainsFunc(p.generator().singleFaults(nil), func(f engine.Fault) bool {
			return f.Process() == engine.User && swaps(p, fault.Schedule{f})
		})
		// The controller drops a page that comes before its pod.
		isRed := p.PlayOne(fault.Schedule{{Point: "user: apply Pod default/a #1", Delay: fault.LongestLag}}).Red
		if isMoved != c.isFree || isRed != c.isFree {
			t.Errorf("%s: expected a move and its failure: %t, found %t and %t", name, c.isFree, isMoved, isRed)
		}
	}
}

func TestAHurriedEventTakesThoseInItsWayAlong(t *testing.T) {
	text, err := os.ReadFile(webScenario)
	if err != nil {
		t.Fatal(err)
	}
	p := playerFor(t, scenarioFile(t, strings.NewReplacer(
		"  - name: page-a-again", "  - {at: 2s, mark: true, name: between}\n  - name: page-a-again", "name: web\n", "name: story\n").Replace(string(text))), "all", web)
	all := p.generator().hurriedTogether(nil)
	if len(all) == 0 {
		t.Fatal("expected schedules that move the page close to its edit, found none")
	}
	for _, s := range all {
		if len(s) != 2 || swaps(p, s) {
			t.Errorf("expected two delays that keep the order, found %v", s)
		}
	}
}
