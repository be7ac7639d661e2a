package faults

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

func TestPredictedSchedulesRepeatAndShard(t *testing.T) {
	o := Options{Budget: 13, Predicts: true}
	if got := searched(t, "all", o).Schedules; got.Predicted == 0 || got.Together == 0 || got.Total() != o.Budget {
		t.Errorf("expected predicted schedules and batches within the budget, found %+v", got)
	}
	checkShards(t, o)
}

func TestASearchEndsIfTheScenarioIsRedWithoutFaults(t *testing.T) {
	text, err := os.ReadFile(webScenario)
	if err != nil {
		t.Fatal(err)
	}
	path := scenarioFile(t, strings.NewReplacer(`== "a"`, `== "z"`, "name: web\n", "name: story\n").Replace(string(text)))
	search := func(baseline ...finding.Known) *finding.Report {
		p := playerFor(t, path, "none", web)
		r, err := NewSearch(p, p.Runner(), Options{Budget: 4, EndsIfRed: true, Baseline: baseline}).Do(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	r := search()
	if r.Schedules.Total() != 1 || r.New() != 1 || !r.IsRedAsWritten || !r.Interrupted {
		t.Fatalf("expected one schedule with a new finding, found %s", asJSON(t, r))
	}
	if r = search(finding.Known{ID: r.Findings[0].ID}); r.Schedules.Total() != 4 || r.IsRedAsWritten {
		t.Errorf("expected the whole search if the baseline accepts the failure, found %s", asJSON(t, r))
	}
}
