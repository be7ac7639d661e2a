package histories_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// costlyFields is a number of fields that do not all get an edit of their own in the first pass.
const costlyFields = 200

// breadth runs the first pass over the fields of a costly subject.
func breadth(t *testing.T, op operator) *host {
	t.Helper()
	h := textFields(costlyFields, op).start(t)
	if err := h.campaign.RunBreadth(t.Context(), 1, 150); err != nil {
		t.Fatal(err)
	}
	if !h.IsCostly() || h.FieldsTried() != len(h.Fields) || h.Finished() {
		t.Fatalf("got the summary %q, want every field of a costly subject changed, and further histories left", h.summary())
	}
	return h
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
	if n := h.Tally.Skipped[histories.Invalid]; n != 1 {
		t.Errorf("got %d values that the operator did not accept, want only that of spec.f17", n)
	}
}

// The operator copies the forgotten field when another field of its group changes.
func TestFieldThatItsGroupHidesIsFoundLater(t *testing.T) {
	h := breadth(t, operator{forgets: []string{"f17"}})
	h.until(func() bool { return len(h.failures) > 0 }).wantFailures(editIgnored)
	if paths := h.failures[0].History.Paths(); !slices.Equal(paths, []string{"spec.f17"}) {
		t.Errorf("got a failure that changes %q, want only spec.f17", paths)
	}
}

// Every history that edits fields fails, so shrinking has had its share long before the first pass ends.
func TestFailuresThatWaitForTheirShareAreReported(t *testing.T) {
	var forgotten []string
	for _, f := range textFields(costlyFields, operator{}).start(t).Fields {
		forgotten = append(forgotten, f.Path[len(f.Path)-1].Key)
	}
	h := breadth(t, operator{forgets: forgotten, unwatched: true})
	if !slices.ContainsFunc(h.failures, func(f *histories.Failure) bool { return f.Cause.Why == editIgnored }) {
		t.Errorf("got %d failures, want one that says %q", len(h.failures), editIgnored)
	}
}

// The two fields are in different groups, so the loop begins only in the history that combines the groups.
func TestLoopOfACombinedHistoryIsCutShort(t *testing.T) {
	h := breadth(t, operator{spins: []string{"f0", "f11"}})
	h.wantFailures()
	if !slices.ContainsFunc(h.runs, func(r run) bool { return r.loops }) {
		t.Fatal("no history has met the loop")
	}
	for _, r := range h.runs {
		if r.loops && r.steps > 500 {
			t.Errorf("got a loop of %d steps, want it cut short after a few turns", r.steps)
		}
	}
}
