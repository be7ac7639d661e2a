package histories_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

const (
	editIgnored = "an edit of the Shop does not reach its ConfigMap"
	notRepaired = "the operator does not restore the ConfigMap of the Shop"
)

func TestCorrectOperator(t *testing.T) {
	h := textFields(6, operator{}).start(t).finish()
	h.wantFailures()
	for i := range 6 {
		path := fmt.Sprint("spec.f", i)
		if !slices.ContainsFunc(h.runs, func(r run) bool { return r.Interval == 0 && slices.Contains(r.Paths(), path) }) {
			t.Errorf("no history that the oracles check changes %s", path)
		}
	}
	if line, details := h.Summary(); h.FieldsTried() != len(h.Fields) || strings.Contains(line, "larger budget") || len(details) > 0 {
		t.Errorf("got the summary %q, want all fields changed and nothing left out", h.summary())
	}
}

// The operator copies the forgotten field whenever another one changes, so a history with all fields passes.
func TestForgottenFieldIsFoundAndShrunk(t *testing.T) {
	h := textFields(12, operator{forgets: []string{"f7"}}).start(t).finish()
	h.wantFailures(editIgnored)
	if !slices.ContainsFunc(h.runs, func(r run) bool { return r.Interval == 0 && len(r.Paths()) > 5 }) {
		t.Error("no history combines fields")
	}
	shrunk := h.failures[0].History
	if paths := shrunk.Paths(); len(shrunk.Steps) != 1 || !slices.Equal(paths, []string{"spec.f7"}) || shrunk.Steps[0].Down || shrunk.Steps[0].After != 0 {
		t.Errorf("got the history %q, want one edit of spec.f7", shrunk.Script(&h.Target).Sentences)
	}
	if r, err := h.Run(shrunk); err != nil || !slices.Contains(r.Failed(), h.failures[0].Cause.Check) {
		t.Errorf("the shrunk history does not fail %s: %v", h.failures[0].Cause.Check, err)
	}
}

// The operator's errors look like a refusal of the value, but a Shop that is created with it works.
func TestRejectedUpdateIsFound(t *testing.T) {
	textFields(2, operator{fumbles: "f1"}).start(t).finish().wantFailures(editIgnored)
}

func TestOneMistakeInManyFieldsIsOneFailure(t *testing.T) {
	forgotten := []string{"f1", "f2", "f4", "f5", "f6", "f7"}
	metadata := map[string]string{"f5": "labels", "f6": "annotations"}
	h := textFields(9, operator{forgets: forgotten, metadata: metadata}).start(t).finish()
	h.wantFailures(editIgnored)
	f := h.failures[0]
	if len(f.History.Paths()) != 1 || len(f.History.Steps) != 1 {
		t.Errorf("got the history %q, want one edit of one field", f.History.Script(&h.Target).Sentences)
	}
	for field, place := range metadata {
		listed := slices.ContainsFunc(f.Fields, func(path string) bool { return strings.HasPrefix(path, "metadata."+place) })
		if !listed && !slices.Contains(f.History.Paths(), "spec."+field) || h.repeated == 0 {
			t.Errorf("got the fields %q in %d repetitions, want the %s among them", f.Fields, h.repeated, place)
		}
	}
}

// The seed and the field in which a mistake shows change neither the failures nor their IDs.
func TestTwoMistakesKeepTheirIDs(t *testing.T) {
	var ids []map[string]string
	for seed, field := range []string{"f0", "f2"} {
		s := textFields(3, operator{forgets: []string{field}, unwatched: true})
		s.seed = uint64(seed + 1)
		h := s.start(t).finish()
		h.wantFailures(editIgnored, notRepaired)
		ids = append(ids, map[string]string{})
		for _, f := range h.failures {
			if ids[seed][f.Cause.Why] = f.ID; len(f.History.Steps) != 1 {
				t.Errorf("got the history %q, want one action", f.History.Script(&h.Target).Sentences)
			}
		}
	}
	if diff := cmp.Diff(ids[0], ids[1]); diff != "" || ids[0][editIgnored] == ids[0][notRepaired] {
		t.Errorf("got the IDs %v, want two that do not change:\n%s", ids[0], diff)
	}
}

func TestWaivedFieldIsNoFailure(t *testing.T) {
	s := textFields(2, operator{forgets: []string{"f1"}})
	s.given = "ignore: [{kind: ConfigMap, field: data.f1, reason: it is read once}]"
	h := s.start(t)
	h.campaign.Waivers = h.variations.Scenario.Given.Ignore
	h.finish().wantFailures()
}

func TestOrderIsDeterministic(t *testing.T) {
	s := textFields(3, operator{forgets: []string{"f1"}})
	short, long := s.start(t).upTo(12), s.start(t).upTo(24)
	short.wantSummary("a larger budget runs more")
	if n := len(short.runs); n >= len(long.runs) || !slices.Equal(short.ids(), long.ids()[:n]) {
		t.Fatalf("the longer campaign does not begin with the shorter (-short +long):\n%s", cmp.Diff(short.ids(), long.ids()))
	}
	if diff := cmp.Diff(long.ids(), short.upTo(24).ids()); diff != "" {
		t.Errorf("(-at once +in two rounds):\n%s", diff)
	}
}

func TestChainsDependOnTheSeed(t *testing.T) {
	chains := func(seed uint64) (all []string) {
		s := textFields(1, operator{})
		s.seed = seed
		h := s.start(t).finish()
		before := len(h.runs)
		h.upTo(150).wantFailures()
		for _, r := range h.runs[before:] {
			sentences := r.Script(&h.Target).Sentences
			if all = append(all, fmt.Sprint(sentences)); len(r.Steps) < 3 {
				t.Errorf("got the chain %q, want three actions or more", sentences)
			}
		}
		return all
	}
	if first, second := chains(1), chains(2); len(first) < 3 || slices.Equal(first, second) {
		t.Errorf("got the chains %q and %q, want several that differ", first, second)
	}
}

func TestNovelHistoriesReachNewCode(t *testing.T) {
	lastActions := func(h *host) map[string]int {
		actions := map[string]int{}
		for {
			novel, err := h.Novel.Next(t.Context())
			if err != nil {
				t.Fatal(err)
			} else if novel == nil {
				return actions
			}
			if starts := novel.Script(&h.Target).Starts; len(starts) == 0 || novel.From != starts[len(starts)-1] {
				t.Fatalf("got a history from %s whose actions are at %s, want the time of the last", novel.From, starts)
			}
			actions[fmt.Sprintf("%T", novel.Steps[len(novel.Steps)-1].Action)]++
		}
	}
	// All fields have the same effect. The operator writes nothing when time passes or the Shop is deleted.
	got := lastActions(textFields(4, operator{}).start(t).finish())
	if got["history.Edit"] != 1 || got["history.DeleteChild"] != 1 || got["history.Wait"] != 0 || got["history.Delete"] != 0 {
		t.Errorf("got novel histories that end with %v, want one edit, one deletion of the child, and no wait or deletion", got)
	}

	h := textFields(1, operator{}).start(t).upTo(1)
	searched := history.Sequence(history.DeleteChild{Child: h.Children[0]})
	r, err := h.Run(searched)
	if err != nil {
		t.Fatal(err)
	}
	h.Novel.Searched(searched, r)
	if got := lastActions(h.finish()); got["history.DeleteChild"] != 0 || got["history.Edit"] != 1 {
		t.Errorf("got novel histories that end with %v, want an edit, and none for what is searched already", got)
	}
}

func TestFailingHistoryIsNotSearched(t *testing.T) {
	h := textFields(1, operator{unwatched: true}).start(t)
	h.until(func() bool { return len(h.failures) > 0 })
	if h.failures[0].Cause.Check != oracle.Repairs {
		t.Fatalf("got a failure of %s, want %s", h.failures[0].Cause.Check, oracle.Repairs)
	}
	for {
		novel, _ := h.Novel.Next(t.Context())
		if novel == nil {
			return
		}
		if r, err := h.Run(novel.History); err != nil || r.Red() {
			t.Errorf("the novel history %q does not pass: %v", novel.Script(&h.Target).Sentences, err)
		}
	}
}

// A later call gives only the turns that the earlier calls have not given.
func TestTurnsContinue(t *testing.T) {
	var c histories.Campaign
	c.Add(&history.Subject{}, nil)
	c.Add(&history.Subject{}, nil)
	var got []int
	for _, limit := range []int{1, 1, 3} {
		for i := range c.Turns(t.Context(), limit) {
			got = append(got, i)
		}
		got = append(got, -1)
	}
	if want := []int{0, 1, -1, -1, 0, 1, 0, 1, -1}; !slices.Equal(got, want) {
		t.Errorf("got the turns %v, want %v", got, want)
	}
}

func TestEndedContextRunsNothing(t *testing.T) {
	h := textFields(1, operator{}).start(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := h.campaign.Run(ctx, 100); err != nil || len(h.runs) > 0 {
		t.Errorf("got %d runs and the error %v, want neither", len(h.runs), err)
	}
}
