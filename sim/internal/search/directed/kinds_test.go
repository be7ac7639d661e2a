package directed

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// keptScenario is a scenario that can only be saved.
type keptScenario struct{ Searchable }

func (keptScenario) Keep(fault.Schedule) string { return "0a1b2c3d" }

// searchAfter returns a search whose only run logs some lines. The run has an Axle and a Belt, and asks for all kinds but Chain.
func searchAfter(t *testing.T, prose string, logged ...string) *LogSearch {
	t.Helper()
	g, err := goalOf(t, prose+"\n\n```\n"+failed+"\n```\n")
	if err != nil {
		t.Fatal(err)
	}
	g.OnProgress = func(faults.SearchProgress) {}
	s := NewLogSearch(g)
	r := logging(logged...)
	r.Status = run.Judged
	for _, kind := range []string{"Axle", "Belt", "Chain", "Cog", "Pod", "SpareGear"} {
		s.kinds.addKinds([]expr.Kind{{Name: kind, Kind: kind, Standard: kind == "Pod"}})
		if kind != "Chain" {
			r.Trace.Steps = append(r.Trace.Steps, engine.Step{Point: engine.Point{Verb: "list", Kind: kind}})
		}
	}
	r.Trace.Given = []engine.Change{{Ref: engine.Ref{Kind: "Axle"}}}
	r.Trace.Steps[0].Changes = []engine.Change{{Ref: engine.Ref{Kind: "Belt"}}}
	s.Observe(&Injectable{Searchable: keptScenario{}}, r)
	return s
}

func TestAResultNamesTheKindsThatTheSearchLacked(t *testing.T) {
	for _, c := range []struct {
		prose, logged, missing, next string
		canSelect                    bool
	}{
		{prose: "A `Cog` is stuck.", canSelect: true, missing: "kind Cog,", next: "search from a sample with --kind Cog, or write"},
		{prose: "A Cog and two SpareGears are stuck.", missing: "kind SpareGear or Cog,", next: "write the reporter's steps"},
		{prose: "An Axle, a Belt, a Chain, a Pod and a Cogwheel are stuck.", next: "vmreplay show 0a1b2c3d prints every step of the nearest run; to come nearer, write"},
		{prose: "A Cog is stuck.", logged: failed, next: "vmreplay show 0a1b2c3d"},
	} {
		s := searchAfter(t, c.prose, c.logged)
		s.CanSelect = func(string) bool { return c.canSelect }
		var summary render.Summary
		s.Conclude(t.Context(), &summary, false)
		missing := ""
		if section := summary.Sections[1]; section.Label == "missing" {
			missing = section.Text
		}
		if !strings.Contains(missing, c.missing) || (missing == "") != (c.missing == "") {
			t.Errorf("%s: missing is %q, want %q", c.prose, missing, c.missing)
		}
		if !strings.HasPrefix(summary.Next[0], c.next) {
			t.Errorf("%s: next is %q, want %q", c.prose, summary.Next, c.next)
		}
	}
}

func TestASearchThatExpiresBeforeAnyRunAsksForTime(t *testing.T) {
	var summary render.Summary
	NewLogSearch(mustGoal(t, failed)).Conclude(t.Context(), &summary, true)
	if len(summary.Next) != 1 || !strings.Contains(summary.Next[0], "--for") {
		t.Errorf("next is %q", summary.Next)
	}
}

func TestALineSpellsAKindInWholeWords(t *testing.T) {
	for text, want := range map[string]bool{
		`syncing spare gear "a"`: true, "sparegears.example.com": true, "a spare gearbox": false, "spare the gear": false, "spare": false,
	} {
		if got := spellsKind(text, "SpareGear"); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestAConditionInAnotherFileIsOnlyOneWayToTheLine(t *testing.T) {
	s := searchAfter(t, "")
	for file, want := range map[string]bool{"main.go": false, "cleanup.go": true} {
		blocker := &coverage.Blocker{Position: coverage.Position{File: file, Line: 5}}
		notes := s.notes(&Reproduction{Verdict: NotReached, Nearest: &Nearest{Blocker: blocker}})
		if got := strings.Contains(strings.Join(notes, "\n"), "another caller"); got != want {
			t.Errorf("%s: got the notes %q", file, notes)
		}
	}
}
