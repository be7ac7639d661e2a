package generate_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// costlyFields is a number of fields that do not all get an edit of their own in the first pass.
const costlyFields = 200

// breadth runs the first pass over the fields of a costly subject.
func breadth(t *testing.T, op operator) *host {
	t.Helper()
	return breadthOf(t, textFields(costlyFields, op))
}

func breadthOf(t *testing.T, s setting) *host {
	t.Helper()
	h := s.start(t)
	return h.search(ample, func(task *loop.T) {
		h.awaitBreadth(task)
		task.Stop()
	})
}

// awaitBreadth lets the campaign of a costly subject go on until the first pass over the fields has ended.
func (h *host) awaitBreadth(t *loop.T) {
	if h.await(t, func() bool { return generate.HasHadFirstPass(h.SampleSearch) }); !generate.IsCostly(h.SampleSearch) || h.FieldsTried() != len(h.Fields) || h.Finished() {
		t.Check(fmt.Errorf("got the summary %q, want every field of a costly subject changed, and further histories left", h.summary()))
	}
}

func TestBreadthChangesEveryFieldAndRepeats(t *testing.T) {
	first, second := breadth(t, operator{}), breadth(t, operator{})
	first.wantFailures()
	if diff := cmp.Diff(first.ids(), second.ids()); diff != "" || len(first.runs) > costlyFields/8 {
		t.Errorf("got %d runs, want at most %d, and the same twice (-first +second):\n%s", len(first.runs), costlyFields/8, diff)
	}
}

func TestGroupWithABadValueIsSplit(t *testing.T) {
	h := breadth(t, operator{fumbles: "f17"})
	if n := h.Tally.Skipped[generate.Invalid]; n != 1 {
		t.Errorf("got %d values that the operator did not accept, want only that of spec.f17", n)
	}
}

func TestFieldsThatAWebhookKeepsImmutableAreSetAtCreation(t *testing.T) {
	s := textFields(costlyFields, operator{})
	s.schema, s.given = "{type: object, properties: {restore: "+s.schema+"}}", refusing("UPDATE", "spec.restore: Forbidden: not editable")
	h := breadthOf(t, s)
	if len(h.runs) > costlyFields/8 {
		t.Errorf("got %d runs, want at most %d, because the rejection names the whole block", len(h.runs), costlyFields/8)
	}
}

// An error that is not retried would otherwise make the whole group pass for one without an effect.
func TestGroupWithATerminalErrorIsSplit(t *testing.T) {
	h := breadth(t, operator{givesUp: true, prepare: func(spec map[string]any) error {
		if spec["f17"] != nil {
			return errors.New("the spec is wrong")
		}
		return nil
	}})
	if n := h.Tally.Skipped[generate.Invalid]; n != 1 {
		t.Errorf("got %d values that the operator did not accept, want only that of spec.f17", n)
	}
}

func TestFirstPassUpdatesAChildThatTheSampleLacks(t *testing.T) {
	s := textFields(costlyFields, operator{banner: true})
	s.schema = strings.Replace(s.schema, "f0:", "banner: {type: string}, f0:", 1)
	h := s.start(t)
	isUpdate := func(r fakeRun) bool {
		return len(r.Initial) > 0 && len(r.Steps) == 1 && len(r.Changes()) == len(r.Initial)+1 && slices.Contains(r.Paths(), "spec.banner")
	}
	h.search(ample, func(task *loop.T) {
		if h.awaitBreadth(task); !slices.ContainsFunc(h.runs, isUpdate) {
			t.Error("no history of the first pass creates the banner and then edits it")
		}
		h.await(task, func() bool { return h.hasFound(editIgnored) })
		task.Stop()
	})
}

// The operator copies the forgotten field when another field of its group changes.
func TestFieldThatItsGroupHidesIsFoundLater(t *testing.T) {
	h := textFields(costlyFields, operator{forgets: []string{"f17"}}).start(t)
	h.search(ample, func(task *loop.T) {
		h.awaitBreadth(task)
		h.await(task, func() bool { return len(h.failures) > 0 })
		task.Stop()
	}).wantFailures(editIgnored)
	if paths := h.failures[0].History.Paths(); !slices.Equal(paths, []string{"spec.f17"}) {
		t.Errorf("got a failure that changes %q, want only spec.f17", paths)
	}
}

// Every history that edits fields fails, so failures still wait for their analysis when the search stops after the first pass.
func TestFailuresThatWaitForTheirShareAreReported(t *testing.T) {
	var forgotten []string
	for _, f := range textFields(costlyFields, operator{}).start(t).Fields {
		forgotten = append(forgotten, f.Path[len(f.Path)-1].Key)
	}
	h := breadth(t, operator{forgets: forgotten, unwatched: true})
	if !h.hasFound(editIgnored) {
		t.Errorf("got %d failures, want one that says %q", len(h.failures), editIgnored)
	}
}

// The two fields are in different groups, so the loop begins only in the history that combines the groups.
func TestLoopOfACombinedHistoryIsCutShort(t *testing.T) {
	h := breadth(t, operator{spins: []string{"f0", "f11"}})
	h.wantFailures()
	if !slices.ContainsFunc(h.runs, func(r fakeRun) bool { return r.loops }) {
		t.Fatal("no history has met the loop")
	}
	for _, r := range h.runs {
		if r.loops && r.steps > 500 {
			t.Errorf("got a loop of %d steps, want it cut short after a few turns", r.steps)
		}
	}
}
