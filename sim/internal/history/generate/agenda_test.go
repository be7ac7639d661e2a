package generate_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

func isSurvey(r fakeRun) bool { return r.Interval != 0 }

// actionRuns returns the index of the run of each history whose priority comes before that of the fields. The index is -1
// for a history that has not run.
func (h *host) actionRuns() (indexes []int) {
	sentences := func(of action.History) string { return fmt.Sprint(of.Script(&h.Target).Sentences) }
	for _, p := range h.Proposals() {
		if p.Priority < action.Fields && !p.Script(&h.Target).Unusable {
			indexes = append(indexes, slices.IndexFunc(h.runs, func(r fakeRun) bool { return sentences(r.History) == sentences(p.History) }))
		}
	}
	return indexes
}

func TestOrderIsDeterministic(t *testing.T) {
	s := textFields(3, operator{forgets: []string{"f1"}})
	short, long := s.start(t).upTo(12), s.start(t).upTo(24)
	short.wantSummary("a larger budget runs more")
	if len(short.runs) >= len(long.runs) || slices.ContainsFunc(short.ids(), func(id string) bool { return !slices.Contains(long.ids(), id) }) {
		t.Fatalf("the longer campaign does not include the shorter (-short +long):\n%s", cmp.Diff(short.ids(), long.ids()))
	}
	if diff := cmp.Diff(long.ids(), s.start(t).upTo(24).ids()); diff != "" {
		t.Errorf("(-first +second):\n%s", diff)
	}
}

func TestFirstPassDoesNotWaitForTheActions(t *testing.T) {
	h := textFields(3, operator{}).start(t)
	h.until(func() bool { return slices.ContainsFunc(h.runs, isSurvey) })
	if actions := h.actionRuns(); len(actions) < 2 || !slices.Contains(actions, -1) {
		t.Errorf("got the actions in the runs %v, want some left after the first survey", actions)
	}
}

// The analysis stands for a failure that takes long to shrink.
func TestFirstPassDoesNotWaitForAnAnalysis(t *testing.T) {
	const endless = 100
	h, runs := textFields(3, operator{}).start(t), 0
	h.search(ample, func(task *loop.T) {
		task.Analyse(func() {
			for ; runs < endless && !generate.HasHadFirstPass(h.SampleSearch); runs++ {
				task.One(loop.Case{World: h, History: &action.History{}})
			}
		})
		task.Stop()
	})
	if runs < 2 || runs == endless {
		t.Errorf("got %d runs of the analysis during the first pass, want both to go on side by side", runs)
	}
}

// The fields have a share of the time, but the actions have the first claim on the limit.
func TestLimitIsSpentOnTheLowerPrioritiesFirst(t *testing.T) {
	s := textFields(3, operator{})
	limit := 1 + len(s.start(t).upTo(1).actionRuns())
	h := s.start(t).upTo(limit)
	if actions := h.actionRuns(); len(actions) < 2 || slices.Contains(actions, -1) || len(h.runs) != limit || h.Spent() != limit {
		t.Errorf("got the runs %q, want only the creation and %d actions", h.ids(), limit-1)
	}
}

func TestChainsBeyondTheLimitAreNotMissed(t *testing.T) {
	s := textFields(1, operator{})
	limit := s.start(t).finish().Spent() + 1
	if h := s.start(t).upTo(limit); limit < 2*generate.RunsPerChain || h.Spent() != limit || !h.Finished() {
		t.Errorf("got the summary %q with a limit of %d, want a finished campaign that has had one of several chains", h.summary(), limit)
	}
}

func TestSubjectsTakeTurns(t *testing.T) {
	first, second := textFields(1, operator{}).start(t), textFields(1, operator{}).start(t)
	second.SampleSearch = first.campaign.Add(second.SampleSearch.Subject, second)
	var got []int
	for i, h := range []*host{first, second} {
		h.onRun = func() { got = append(got, i) }
	}
	first.upTo(3)
	if want := []int{0, 1, 0, 1, 0, 1}; !slices.Equal(got, want) {
		t.Errorf("got the turns %v, want %v", got, want)
	}
}
