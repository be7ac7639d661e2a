package tasktest_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// A reported is the scenario of a bug report. It implements reproduce.Searchable.
type reported struct {
	world *looptest.ScriptedWorld
	// confirmed describes the schedules that have become findings, and kept that of the nearest run.
	confirmed []string
	kept      string
}

func (s *reported) Open(t *loop.T) (*faults.Player, error) {
	return queryOf(t, s.world).Open(t.Context())
}

func (s *reported) Confirm(t *loop.T, g *faults.GuidedFailure) (bool, error) {
	search := &faultSearch{world: s.world}
	search.search(1, faults.Options{Guided: g})(t)
	s.confirmed = append(s.confirmed, search.found...)
	return len(search.found) > 0, nil
}

func (s *reported) Keep(schedule fault.Schedule) string {
	s.kept = describeSchedule(schedule)
	return "nearest"
}

// guidedBudget is the number of runs after which the guided search gives up.
const guidedBudget = 40

// reproduceLine searches for a failing run in which an operator logs an error.
func reproduceLine(t *testing.T, op creator, line string) (*reported, directed.Reproduction) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "report.md")
	if err := os.WriteFile(file, []byte("```\nE0101 10:00:01.000000 1 main.go:6] "+line+"\n```\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	report, err := (&bugreport.ReportFiles{Paths: []string{file}}).Report()
	if err != nil {
		t.Fatal(err)
	}
	request := &directed.LogQuery{Report: report, Budget: guidedBudget, OnSection: func(render.Section) {}, OnProgress: func(faults.SearchProgress) {}}
	goal, err := directed.NewGoal(request, directed.CodeUnderTest{})
	if err != nil {
		t.Fatal(err)
	}
	search, s := directed.NewLogSearch(goal), &reported{world: op.world()}
	looptest.Do(t, 1, func(task *loop.T) {
		search.Observe(&directed.Injectable{Action: "create", Searchable: s}, task.One(loop.Case{World: s.world}).Result)
		task.Check(search.Run(task, nil))
	})
	return s, search.Conclude(t.Context(), &render.Summary{}, false)
}

const secretFails = "cannot create the Secret: etcdserver: request timed out"

// The operator has a second bug, which does not log the line.
func TestTheGuidedSearchGoesStraightToTheReportedBug(t *testing.T) {
	s, o := reproduceLine(t, creator{drops: "Secret", doubles: "ConfigMap"}, secretFails)
	wantEqual(t, []string{"fail create Secret shop"}, s.confirmed)
	if o.Verdict != directed.Reproduced || o.Runs > 5 || o.Lines[0].Logged != secretFails {
		t.Errorf("got %+v, want the reported line in a few runs", o)
	}
}

// The nearest run is shrunk after the loop has ended.
func TestTheGuidedSearchKeepsTheNearestRunOfAnOperatorThatRecovers(t *testing.T) {
	s, o := reproduceLine(t, creator{}, secretFails)
	if o.Verdict != directed.Recovers || o.Runs != guidedBudget || o.Nearest.ID != "nearest" || s.kept != "fail create Secret shop" || len(s.confirmed) > 0 {
		t.Errorf("got %+v with the nearest run %q and the findings %q, want only the run that logs the line", o, s.kept, s.confirmed)
	}
}

func TestTheGuidedSearchReportsNoFailureThatLacksTheLine(t *testing.T) {
	s, o := reproduceLine(t, creator{drops: "Secret"}, "the moon is in the wrong phase")
	if o.Verdict != directed.NotReached || o.Runs != guidedBudget || len(s.confirmed) > 0 {
		t.Errorf("got %+v and the findings %q, want none after the whole budget", o, s.confirmed)
	}
}
