package backport

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
)

var known = operator.KnownBugs{AsOf: "abc1234 (2 May 2026)", Bugs: []operator.ProductBug{
	{Effect: "A lease leaks.", Fails: map[string][]string{"leak": {"released"}}},
	{
		Effect: "A late pod hangs.",
		Fix:    &operator.UpstreamFix{PullRequest: "acme/toy#7", Commit: "def5678", Releases: []string{"v1.2.3", "v1.3.0"}},
		Fails:  map[string][]string{"late": {"runs", "ready"}, "later": {"runs"}, "switched-off": {"runs"}},
	},
	{Effect: "The tree lacks this bug.", Fails: map[string][]string{"fine": {"runs"}}},
}}

// runsOf returns the accepted results of a scenario. Each argument has the failed checks of one patch set, beginning with none.
func runsOf(scenario string, sets ...string) (all []report.Result) {
	for _, failed := range sets {
		r := report.Result{Scenario: scenario, Verdict: report.Pass, Checks: []report.Check{{Name: "calm", OK: true}}}
		for check := range strings.FieldsSeq(failed) {
			r.Verdict = report.Fail
			r.Checks = append(r.Checks, report.Check{Name: check})
		}
		r.Expected = r.Verdict
		all = append(all, r)
	}
	return all
}

func example() BugList {
	var results []report.Result
	results = append(results, runsOf("fine", "", "")...)
	results = append(results, runsOf("late", "runs ready", "runs")...)
	results = append(results, runsOf("later", "runs other", "runs")...) // a patch has fixed the other check
	results = append(results, runsOf("leak", "released", "released")...)
	results = append(results, runsOf("switched-off", "set-up runs", "set-up runs")...)
	return Of(results, known)
}

func TestScenariosAreGroupedByTheBugThatFailsTheirChecks(t *testing.T) {
	const want = `
To backport:
  A late pod hangs.
    fixed by acme/toy#7 (def5678), first in v1.2.3 and v1.3.0
    shown by late, later

Not fixed upstream, as of abc1234 (2 May 2026):
  A lease leaks.
    shown by leak

No known bug explains:
  switched-off, which fails set-up and runs
`
	list := example()
	if diff := cmp.Diff(want, list.Text()); diff != "" {
		t.Errorf("text (-want +got):\n%s", diff)
	}
	if got := list.Headline(); !strings.HasPrefix(got, "4 scenarios are red with every patch set") {
		t.Errorf("want four scenarios, got %q", got)
	}
	for _, part := range []string{"\n**To backport**\n\n- A late pod hangs.\n  - fixed by ", "\n  - shown by late, later\n"} {
		if got := list.Markdown(); !strings.Contains(got, part) {
			t.Errorf("want %q in\n%s", part, got)
		}
	}
}

func TestOnlyAcceptedFailuresOfEverySetAreListed(t *testing.T) {
	rejected := runsOf("late", "runs", "runs")
	rejected[1].Unexpected = "expected green"
	for name, results := range map[string][]report.Result{
		"a patch fixes the scenario":    runsOf("late", "runs", ""),
		"a patch breaks the scenario":   runsOf("late", "", "runs"),
		"only one patch set has run":    runsOf("late", "runs"),
		"the gate rejects the scenario": rejected,
	} {
		if list := Of(results, known); !list.IsZero() {
			t.Errorf("%s: want an empty list, got %+v", name, list)
		}
	}
}

func TestWithoutKnownBugsEveryFailureIsUnexplained(t *testing.T) {
	want := BugList{Unexplained: []RedScenario{{Name: "late", Checks: []string{"runs"}}}}
	if diff := cmp.Diff(want, Of(runsOf("late", "runs", "runs"), operator.KnownBugs{})); diff != "" {
		t.Errorf("list (-want +got):\n%s", diff)
	}
}

func TestARunNamesItsKnownBug(t *testing.T) {
	for _, test := range []struct{ scenario, failed, want string }{
		{"late", "ready", "known bug: A late pod hangs.\nfixed by acme/toy#7 (def5678), first in v1.2.3 and v1.3.0"},
		{"leak", "released", "known bug: A lease leaks.\nnot fixed upstream, as of abc1234 (2 May 2026)"},
		{"late", "ready other", ""},
		{"late", "", ""},
	} {
		if got := Describe(runsOf(test.scenario, test.failed)[0], known); got != test.want {
			t.Errorf("%s fails %q: want %q, got %q", test.scenario, test.failed, test.want, got)
		}
	}
}
