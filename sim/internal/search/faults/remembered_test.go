package faults

import (
	"context"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/tried"
)

// searchUntil searches with the memory in a folder until some schedules have run. It returns whether each of those has failed.
func searchUntil(t *testing.T, root string, schedules int) (*finding.Report, map[string]bool) {
	t.Helper()
	memory, _ := tried.OpenScenario(tried.FolderOf(root, "web"), "code")
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	p, isRed := player(t, "none"), map[string]bool{}
	play := p.Runner()[0]
	runner := WorkerSet{func(s fault.Schedule) (*ScheduleOutcome, error) {
		o, err := play(s)
		if len(isRed) < schedules {
			isRed[Identify(s)] = o.Red
		}
		return o, err
	}}
	o := Options{Budget: 100_000, Predicts: true, Memory: memory, Progress: func(g SearchProgress) {
		if g.Done > schedules {
			cancel()
		}
	}}
	r, err := NewSearch(p, runner, o).Do(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := memory.Save(); err != nil {
		t.Fatal(err)
	}
	return r, isRed
}

func TestASecondSearchRepeatsFailuresAndOtherwiseGoesOn(t *testing.T) {
	const schedules = 20
	root := t.TempDir()
	first, before := searchUntil(t, root, schedules)
	second, after := searchUntil(t, root, schedules)
	repeated := 0
	for schedule, wasRed := range before {
		_, isRepeated := after[schedule]
		if wasRed && !isRepeated {
			t.Errorf("the failing schedule is not repeated: %s", schedule)
		}
		if isRepeated && !wasRed {
			repeated++
		}
	}
	if repeated > 1 { // one may be the first in which "sometimes" holds
		t.Errorf("expected at most one passing schedule to be repeated, found %d", repeated)
	}
	if len(first.Findings) == 0 || len(second.Findings) < len(first.Findings) || len(second.Coverage.NeverReached) > len(first.Coverage.NeverReached) {
		t.Errorf("expected the verdict of the first search again, found:\n%s\n%s", asJSON(t, first), asJSON(t, second))
	}
}
