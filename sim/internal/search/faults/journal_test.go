package faults

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A killed search that is resumed gives the same report as an uninterrupted one, and runs only the
// remaining schedules.
func TestResume(t *testing.T) {
	path := filepath.Join(t.TempDir(), "journal")
	p := player(t, "none")
	played := 0
	search := func(resume bool) string {
		j, err := OpenJournal(path, p, resume)
		if err != nil {
			t.Fatal(err)
		}
		played = 0
		counting := WorkerSet{func(s fault.Schedule) (*ScheduleOutcome, error) {
			played++
			return p.Runner()[0](s)
		}}
		r, err := NewSearch(p, j.Runner(counting), Options{Budget: 12, Depth: 1}).Do(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		return asJSON(t, r)
	}
	whole := search(false)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.SplitAfter(string(text), "\n")
	for _, kept := range []int{0, 1, 2, 9} {
		killed := strings.Join(lines[:kept], "") + lines[kept][:(kept+1)%3*(len(lines[kept])-1)/2] // the kill cuts the next line: none of it, half, or all but the newline remains
		if err := os.WriteFile(path, []byte(killed), 0o600); err != nil {
			t.Fatal(err)
		}
		rest := 12 - max(kept, 1)
		if diff := cmp.Diff(whole, search(true)); diff != "" || played != rest {
			t.Errorf("resumed after %d lines, it played %d schedules, want %d, and reports:\n%s", kept, played, rest, diff)
		}
		if now, _ := os.ReadFile(path); !strings.HasPrefix(string(now), strings.Join(lines[:kept], "")) {
			t.Errorf("%d lines were rewritten: a kill at that moment would lose them", kept)
		}
	}
	if search(true); played > 0 || !strings.Contains(whole, `"cause"`) {
		t.Errorf("want a finding, and nothing left to play: played %d of\n%s", played, whole)
	}
	other := playerFor(t, webScenario, "all", web)
	if _, err := OpenJournal(path, other, true); err == nil || !strings.Contains(err.Error(), "belongs to another search") {
		t.Errorf("the journal of another variant: %v", err)
	}
}
