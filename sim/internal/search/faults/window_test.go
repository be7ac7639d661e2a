package faults

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// Every phase starts its faults inside the windows. Only the retries of a write that keeps failing
// may share their names with later steps of the reference run.
func TestWindows(t *testing.T) {
	p := player(t, "none")
	in := windows{{From: p.reference.lastUser}}
	var played []fault.Schedule
	runner := WorkerSet{func(s fault.Schedule) (*ScheduleOutcome, error) {
		played = append(played, s)
		o := p.PlayOne(s)
		o.Red = false // shrinking is not under test
		return o, nil
	}}
	r, err := NewSearch(p, runner, Options{Budget: 80, Windows: in}).Do(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if c := r.Schedules; c.Together == 0 || c.Singles == 0 || c.Pairs == 0 || c.PCT == 0 || c.Random == 0 {
		t.Errorf("want schedules of every phase, got %+v", c)
	}
	for _, s := range played {
		for _, f := range s {
			if i, known := p.reference.index[f.Point]; known && !in.contain(p.reference.steps[i].At) {
				t.Errorf("%s is at %s, before the window", f.Point, p.reference.steps[i].At)
			}
		}
	}
}

// A search whose windows hold no decision point ends after the reference run.
func TestEmptyWindow(t *testing.T) {
	r := searched(t, "none", Options{Budget: 40, Windows: []Window{{From: 1000 * time.Hour}}})
	if r.Schedules.Total() != 1 || r.Interrupted {
		t.Errorf("want only the reference run, got %+v, interrupted: %v", r.Schedules, r.Interrupted)
	}
	if _, err := json.Marshal(r); err != nil {
		t.Error(err)
	}
}
