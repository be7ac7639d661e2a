package generate_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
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
		if !slices.ContainsFunc(h.runs, func(r fakeRun) bool { return r.Interval == 0 && slices.Contains(r.Paths(), path) }) {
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
	if !slices.ContainsFunc(h.runs, func(r fakeRun) bool { return r.Interval == 0 && len(r.Paths()) > 5 }) {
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

// Later histories are excused from a check that fails in the creation, but the creation itself is not.
func TestFailureOfTheCreationIsReported(t *testing.T) {
	endless := operator{spins: []string{}, unwatched: true, polls: 5 * time.Second}
	textFields(1, endless).start(t).upTo(1).wantFailures("the operator never stops writing for the Shop")
}

func TestWaivedFieldIsNoFailure(t *testing.T) {
	s := textFields(2, operator{forgets: []string{"f1"}})
	s.given = "ignore: [{kind: ConfigMap, field: data.f1, reason: it is read once}]"
	h := s.start(t)
	h.campaign.Waivers = h.variations.Scenario.Given.Ignore
	h.finish().wantFailures()
}

func TestChainsDependOnTheSeed(t *testing.T) {
	chains := func(seed uint64) (all []string) {
		s := textFields(1, operator{})
		s.seed = seed
		h, before := s.start(t), 0
		h.search(4*generate.RunsPerChain, func(task *loop.T) {
			h.await(task, h.Finished)
			before = len(h.runs)
		}).wantFailures()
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
		for _, novel := range h.novel() {
			if starts := novel.Script(&h.Target).Starts; len(starts) == 0 || novel.From != starts[len(starts)-1] {
				t.Fatalf("got a history from %s whose actions are at %s, want the time of the last", novel.From, starts)
			}
			actions[fmt.Sprintf("%T", novel.Steps[len(novel.Steps)-1].Action)]++
		}
		return actions
	}
	// All fields have the same effect. The operator writes nothing when time passes or the Shop is deleted.
	got := lastActions(textFields(4, operator{}).start(t).finish())
	if got["action.Edit"] != 1 || got["action.DeleteInput"] != 1 || got["action.Wait"] != 0 || got["action.Delete"] != 0 {
		t.Errorf("got novel histories that end with %v, want one edit, one deletion of the child, and no wait or deletion", got)
	}

	h := textFields(1, operator{}).start(t)
	h.search(ample, func(task *loop.T) {
		searched := action.Sequence(action.DeleteInput{Input: action.Input{Manifest: h.Children[0], IsChild: true}})
		if r, err := h.Run(searched); task.Check(err) {
			h.Novel.Searched(searched, r)
			h.await(task, h.Finished)
			task.Stop()
		}
	})
	if got := lastActions(h); got["action.DeleteInput"] != 0 || got["action.Edit"] != 1 {
		t.Errorf("got novel histories that end with %v, want an edit, and none for what is searched already", got)
	}
}

func TestFailingHistoryIsNotSearched(t *testing.T) {
	h := textFields(1, operator{unwatched: true}).start(t)
	h.until(func() bool { return len(h.failures) > 0 })
	if h.failures[0].Cause.Check != oracle.Repairs {
		t.Fatalf("got a failure of %s, want %s", h.failures[0].Cause.Check, oracle.Repairs)
	}
	for _, novel := range h.novel() {
		if r, err := h.Run(novel.History); err != nil || r.Red() {
			t.Errorf("the novel history %q does not pass: %v", novel.Script(&h.Target).Sentences, err)
		}
	}
}

func TestEndedContextRunsNothing(t *testing.T) {
	h := textFields(1, operator{}).start(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	h.do(ctx, func(task *loop.T) {
		h.campaign.Create(task, ample)
		h.campaign.Start()
	})
	if len(h.runs) > 0 {
		t.Errorf("got %d runs, want none", len(h.runs))
	}
}
