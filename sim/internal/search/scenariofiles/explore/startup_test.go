package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

func TestOnlyAScenarioThatAwaitsTheStartSparesIt(t *testing.T) {
	const startUp = 20 * time.Second
	ofPack := []operator.ProfileScenario{{Name: "move", SearchFrom: startUp}}
	early := scenario.Event{At: new(time.Second)}
	late := scenario.Event{At: new(startUp)}
	conditional := scenario.Event{When: &scenario.Expr{}}
	for about, c := range map[string]struct {
		name     string
		timeline []scenario.Event
		want     time.Duration
	}{
		"events after the start":    {"move", []scenario.Event{conditional, late}, startUp},
		"the user's own scenario":   {"own", []scenario.Event{late}, 0},
		"an event during the start": {"move", []scenario.Event{late, early}, 0},
		"no event with a time":      {"move", []scenario.Event{conditional}, 0},
		"no timeline":               {"move", nil, 0},
	} {
		sc := &scenario.Scenario{Timeline: c.timeline}
		sc.Metadata.Name = c.name
		if got := awaitedStartUp(sc, ofPack); got != c.want {
			t.Errorf("%s: want faults from %s on, got %s", about, c.want, got)
		}
	}
}

func TestASearchInTheCheckoutOfAPackSparesTheStart(t *testing.T) {
	sc := &scenario.Scenario{Timeline: []scenario.Event{{At: new(21 * time.Second)}}}
	sc.Metadata.Name = "live-migration"
	start := Seed{Scenario: &run.LoadedScenario{Scenario: sc}, Tree: &faults.Tree{Module: "../../../../../fixtures/examples/switches/pkg"}}
	if got := new(Session).OptionsFor(&start).Windows; !slices.Equal(got, []faults.Window{{From: 20 * time.Second}}) {
		t.Errorf("want faults from 20s on, got %v", got)
	}
	if got := sparedStartUps([]Seed{start}); len(got) != 1 || !strings.Contains(got[0].Text, "live-migration (20s)") {
		t.Errorf("want the summary to name the scenario, got %v", got)
	}

	start.Tree.Module = t.TempDir()
	if got := new(Session).OptionsFor(&start).Windows; got != nil {
		t.Errorf("want faults in the whole run of another tree, got %v", got)
	}
}

// A baseline relies on a budget to run the same schedules as when it was written.
func TestOnlyASearchWithoutABudgetPredicts(t *testing.T) {
	for budget, want := range map[int]bool{20: false, Unlimited: true} {
		s := &Session{Options: faults.Options{Budget: budget}}
		if got := s.OptionsFor(&Seed{}).Predicts; got != want {
			t.Errorf("budget %d: expected %v, found %v", budget, want, got)
		}
	}
}
