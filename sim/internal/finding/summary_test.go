package finding

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

func reviewed() []*Report {
	r := &Report{
		Scenario: "web", Path: "scenarios/web.yaml", Module: "my op", Variant: "none", Seed: 1, Budget: 40, Depth: 2, Bound: DefaultBound.String(),
		Schedules: PhaseCounts{Singles: 40}, Gone: []Known{{"c", "web", "", "slow", "bob", 40, 2}},
	}
	r.Coverage.NeverJudged = []string{"ends"}
	r.Findings = []Finding{
		{ID: "a", Cause: cause.Cause{Check: "is-served"}, Known: &Known{"a", "web", "", "harmless", "ann", 40, 2}},
		{ID: "b", Runs: 3, Cause: cause.Cause{Check: "one-child"}, Narrative: []string{"it is late"}, Why: []string{"It does this."}, Code: cause.Suspects{{What: "In the code", At: []string{"ctl/page.go:88 (*R).make", "ctl/page.go:40 (*R).Reconcile"}}}},
	}
	return []*Report{r}
}

func TestSummary(t *testing.T) {
	var text strings.Builder
	if err := Summarize(reviewed()).WriteMarkdown(&text); err != nil {
		t.Fatal(err)
	}
	want := "1 new, 1 known, 1 gone, in 40 schedules\n" +
		"- **new** in web: 1. one-child (`b`)\n" +
		"- gone: `c`, slow \\(bob\\)\n" +
		"- never evaluated in web: ends\n" +
		"- known in web: 2. is-served (`a`)"
	list, full, _ := strings.Cut(text.String(), "\n\n")
	if !strings.HasPrefix(full, "### 1. one-child\n") || !strings.Contains(full, "my op/ctl/page.go:88") || strings.Contains(full, "is-served") {
		t.Errorf("want only the new finding in full:\n%s", full)
	}
	if diff := cmp.Diff(want, list); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	many := reviewed()
	for i := range 30 {
		many[0].Findings = append(many[0].Findings, Finding{ID: fmt.Sprint(i)})
	}
	text.Reset()
	err := Summarize(many).WriteMarkdown(&text)
	if list, full, _ = strings.Cut(text.String(), "\n\n"); err != nil || strings.Count(list, "\n") != 9 || !strings.HasSuffix(list, "and 26 more") || strings.Count(full, "### ") != 5 {
		t.Errorf("error %v, want ten lines and five findings:\n%s", err, text.String())
	}
}

// The SARIF report has no result for a baseline entry that is no longer found, and has a rule for
// every other finding.
func TestSARIF(t *testing.T) {
	t.Chdir(t.TempDir())
	var text strings.Builder
	if err := SARIF(&text, reviewed(), nil); err != nil {
		t.Fatal(err)
	}
	var log struct {
		Version string
		Runs    []struct {
			Tool struct {
				Driver struct{ Rules []struct{ ID string } }
			}
			Results []struct {
				PartialFingerprints          struct{ PrimaryLocationLineHash string }
				RuleID, Level, BaselineState string
				Message                      struct{ Text string }
				Locations                    []struct {
					PhysicalLocation struct {
						ArtifactLocation struct{ URI string }
						Region           struct{ StartLine int }
					}
				}
			}
		}
	}
	if err := json.Unmarshal([]byte(text.String()), &log); err != nil {
		t.Fatal(err)
	}
	var got []string
	for i, r := range log.Runs[0].Results {
		if log.Runs[0].Tool.Driver.Rules[i].ID != r.RuleID || r.PartialFingerprints.PrimaryLocationLineHash != r.RuleID+":1" {
			t.Errorf("result %s lacks its rule or its fingerprint", r.RuleID)
		}
		at := r.Locations[0].PhysicalLocation
		got = append(got, strings.Join([]string{r.RuleID, r.Level, r.BaselineState, strings.Join(strings.Fields(r.Message.Text), " "), at.ArtifactLocation.URI, fmt.Sprint(at.Region.StartLine)}, "|"))
	}
	const again = "vmreplay explore scenarios/web.yaml --variant none --seed 1 --budget 40 --depth 2; vmreplay run "
	want := []string{
		"a|note|unchanged|is-served known a Trigger no fault is injected Note known: harmless (ann) Replay " + again + "a|scenarios/web.yaml|1",
		"b|error|new|one-child b Trigger it is late Cause my op/ctl/page.go:88 in (*R).make Replay " + again + "b|my%20op/ctl/page.go|88",
	}
	if diff := cmp.Diff(want, got); diff != "" || log.Version != "2.1.0" {
		t.Errorf("version %s (-want +got):\n%s", log.Version, diff)
	}
}

// An inconclusive run is reported with its faults.
func TestScenarioOfNoVerdict(t *testing.T) {
	n := NoVerdict{Status: "hung", Schedule: fault.Schedule{{Point: "ctl: start #2", Delay: time.Second}}}
	if diff := cmp.Diff([]string{"ctl: start #2 comes 1s late"}, n.Narrative()); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestSummaryOfHostileNames(t *testing.T) {
	const evil = "`\n# <img> [a](b) \x1b"
	k := Known{evil, evil, evil, evil, evil, 0, 0}
	var b strings.Builder
	err := Summarize([]*Report{{Scenario: evil, Gone: []Known{k}, Findings: []Finding{{ID: evil, Narrative: []string{evil}}, {Known: &k}}}}).WriteMarkdown(&b)
	if s, _, _ := strings.Cut(b.String(), "\n### "); err != nil || strings.Count(s, "\n") != 4 || strings.Count(s, "`") != 6 || strings.ContainsAny(s, "<\x1b") || strings.Contains(s, "](") {
		t.Errorf("error %v:\n%s", err, s)
	}
}
