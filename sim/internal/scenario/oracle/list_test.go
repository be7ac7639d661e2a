package oracle

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// An oracle without a keyword cannot be loaded, and a keyword without an oracle would never be evaluated.
func TestEachOracleHasAKeyword(t *testing.T) {
	want, got := map[string]map[string]any{}, map[string]map[string]any{}
	for i, o := range oracles {
		want[o.Name] = Entry(o.Name)
		if slices.IndexFunc(oracles, func(d Oracle) bool { return d.Name == o.Name }) != i {
			t.Errorf("%s is listed twice", o.Name)
		}
	}
	for _, word := range check.Words.Words() {
		if o, is := word.New().(*check.Oracle); is {
			got[o.Name] = map[string]any{"name": o.Name, word.Name: true}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("list each oracle in list.go and in story/check/oracles.go (-list +keywords):\n%s", diff)
	}
}

// Among histories of the same priority, the long ones of an oracle that waits for timers come last.
func TestOrderOfPlans(t *testing.T) {
	want := []string{"input-stays", "admitted-works", "fields-have-effect", "later-work-follows"}
	var got []string
	for name := range Plans() {
		if slices.Contains(want, name) {
			got = append(got, name)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestSummary(t *testing.T) {
	for name, want := range map[string]string{Repairs: "the earlier state does not come back", SameEnd: ""} {
		if got := Summary(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
