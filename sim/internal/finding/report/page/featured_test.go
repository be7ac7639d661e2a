package page

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

func TestFeaturedBugs(t *testing.T) {
	run := func(scenario, variant, verdict string) entry {
		r := report.Result{Scenario: scenario, Variant: variant, Verdict: verdict, Expected: verdict, Featured: scenario != "plain"}
		r.Checks = []report.Check{{Name: "starts", OK: verdict == report.Pass, Message: "not true by 5s\nmore"}}
		return entry{Result: r}
	}
	runs := []entry{
		run("plain", "none", report.Fail),
		run("fixed", "none", report.Fail), run("fixed", "half", report.Fail), run("fixed", "whole", report.Pass),
		run("control", "none", report.Pass),
		run("open", "none", report.Fail),
	}
	var cards []string
	for _, bug := range featuredBugs(runs) {
		card := bug.Red.Title() + "; " + bug.Symptom
		if bug.Fixed != nil {
			card += "; " + bug.Fixed.Title()
		}
		cards = append(cards, card)
	}
	want := []string{"fixed, variant none; starts: not true by 5s; fixed, variant whole", "open, variant none; starts: not true by 5s"}
	if diff := cmp.Diff(want, cards); diff != "" {
		t.Errorf("cards (-want +found):\n%s", diff)
	}

	surprise := run("plain", "whole", report.Fail)
	surprise.Expected = report.Pass
	if bugs := featuredBugs(append(runs, surprise)); len(bugs) > 0 {
		t.Errorf("want no card above an unexpected failure, found %d", len(bugs))
	}
}
