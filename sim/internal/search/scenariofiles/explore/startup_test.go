package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/story"
)

func TestOnlyAScenarioThatAwaitsTheStartSparesIt(t *testing.T) {
	const startUp = 20 * time.Second
	ofPack := []operator.ProfileScenario{{Name: "move", SearchFrom: startUp}}
	early := story.Event{At: new(time.Second)}
	late := story.Event{At: new(startUp)}
	conditional := story.Event{When: &story.Expr{}}
	for about, c := range map[string]struct {
		name     string
		timeline []story.Event
		want     time.Duration
	}{
		"events after the start":    {"move", []story.Event{conditional, late}, startUp},
		"the user's own scenario":   {"own", []story.Event{late}, 0},
		"an event during the start": {"move", []story.Event{late, early}, 0},
		"no event with a time":      {"move", []story.Event{conditional}, 0},
		"no timeline":               {"move", nil, 0},
	} {
		sc := &story.Scenario{Timeline: c.timeline}
		sc.Metadata.Name = c.name
		if got := awaitedStartUp(sc, ofPack); got != c.want {
			t.Errorf("%s: want faults from %s on, got %s", about, c.want, got)
		}
	}
}

func TestASearchInTheCheckoutOfAPackSparesTheStart(t *testing.T) {
	sc := &story.Scenario{Timeline: []story.Event{{At: new(21 * time.Second)}}}
	sc.Metadata.Name = "live-migration"
	start := Seed{Scenario: &run.Story{Scenario: sc}, Tree: &faults.Tree{Module: "../../../../../fixtures/examples/switches/pkg"}}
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
