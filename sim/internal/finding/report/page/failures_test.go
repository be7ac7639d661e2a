package page

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// A cause gets one card, however many variants or scenarios have it.
func TestGroupFailures(t *testing.T) {
	run := func(scenario, variant, check, cause string) entry {
		r := report.Result{Scenario: scenario, Variant: variant, Verdict: report.Fail, Expected: report.Pass, Cause: cause}
		r.Checks = []report.Check{{Name: "fine", OK: true}, {Name: check, Message: "not true by 5s\nmore"}}
		return entry{Result: r}
	}
	found := map[string]int{}
	var order []string
	fine := entry{Result: report.Result{Scenario: "a", Variant: "fixed", Verdict: report.Pass, Expected: report.Pass}}
	for _, w := range groupFailures([]entry{
		run("a", "x", "settles", ""), fine, run("a", "y", "settles", ""), run("a", "z", "ends", ""),
		run("b, 1", "x", "settles", "1"), run("c, 1", "x", "settles", "1"), run("c, 2", "x", "settles", "2"),
	}) {
		name := w.First().Title() + " " + w.What
		order = append(order, name)
		found[name] = len(w.Others())
	}
	want := map[string]int{
		"a, variant x settles: not true by 5s": 1, "a, variant z ends: not true by 5s": 0,
		"b, 1, variant x settles: not true by 5s": 1, "c, 2, variant x settles: not true by 5s": 0,
	}
	if diff := cmp.Diff(want, found); diff != "" {
		t.Errorf("cards and their numbers of further runs (-want +found):\n%s", diff)
	}
	if len(order) > 0 && order[0] != "a, variant x settles: not true by 5s" {
		t.Errorf("want the order of the runs, found %q", order)
	}
}
