package search

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/story/fault"
)

func reviewed() []*Report {
	r := &Report{Scenario: "web", Path: "scenarios/web.yaml", Module: "my op", Schedules: Counts{Singles: 40}, Gone: []Known{{"c", "web", "slow", "bob", 40, 2}}}
	r.Coverage.NeverJudged = []string{"ends"}
	r.Findings = []Finding{
		{ID: "a", Cause: Cause{Check: "is-served"}, Known: &Known{"a", "web", "harmless", "ann", 40, 2}},
		{ID: "b", Runs: 3, Cause: Cause{Check: "one-child"}, Story: []string{"it is late"}, Why: []string{"It does this."}, Code: Code{{What: "In the code", At: []string{"ctl/page.go:88 (*R).make", "ctl/page.go:40 (*R).Reconcile"}}}},
	}
	return []*Report{r}
}

func TestSummary(t *testing.T) {
	var text strings.Builder
	if err := Summary(&text, reviewed()); err != nil {
		t.Fatal(err)
	}
	want := "1 new, 1 known, 1 gone, in 40 schedules\n" +
		"- **new** in web: one-child, when it is late; at my op/ctl/page.go:88; in 3 of 40 schedules (`b`)\n" +
		"- gone: `c`, slow \\(bob\\)\n" +
		"- never evaluated in web: ends\n" +
		"- known in web: `a`, is-served\n"
	if diff := cmp.Diff(want, text.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	many := reviewed()
	for i := range 30 {
		many[0].Findings = append(many[0].Findings, Finding{ID: fmt.Sprint(i)})
	}
	text.Reset()
	if err := Summary(&text, many); err != nil || strings.Count(text.String(), "\n") != 10 || !strings.Contains(text.String(), "and 26 more") {
		t.Errorf("error %v, want ten lines:\n%s", err, text.String())
	}
}

// The SARIF report has no result for a baseline entry that is no longer found, and has a rule for
// every other finding.
func TestSARIF(t *testing.T) {
	t.Chdir(t.TempDir())
	var text strings.Builder
	if err := SARIF(&text, reviewed()); err != nil {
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
		got = append(got, strings.Join([]string{r.RuleID, r.Level, r.BaselineState, r.Message.Text, at.ArtifactLocation.URI, fmt.Sprint(at.Region.StartLine)}, "|"))
	}
	want := []string{
		"a|note|unchanged|is-served, when no fault is injected\nknown: harmless (ann)|scenarios/web.yaml|1",
		"b|error|new|one-child, when it is late\nIt does this.|my%20op/ctl/page.go|88",
	}
	if diff := cmp.Diff(want, got); diff != "" || log.Version != "2.1.0" {
		t.Errorf("version %s (-want +got):\n%s", log.Version, diff)
	}
}

// An inconclusive run is reported with its faults.
func TestStoryOfNoVerdict(t *testing.T) {
	n := NoVerdict{Status: "hung", Schedule: fault.Schedule{{Point: "ctl: start #2", Delay: time.Second}}}
	if diff := cmp.Diff([]string{"ctl: start #2 comes 1s late"}, n.Story()); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestSummaryOfHostileNames(t *testing.T) {
	const evil = "`\n# <img> [a](b) \x1b"
	k := Known{evil, evil, evil, evil, 0, 0}
	var b strings.Builder
	err := Summary(&b, []*Report{{Scenario: evil, Gone: []Known{k}, Findings: []Finding{{Story: []string{evil}}, {Known: &k}}}})
	if s := b.String(); err != nil || strings.Count(s, "\n") != 4 || strings.Count(s, "`") != 6 || strings.ContainsAny(s, "<\x1b") || strings.Contains(s, "](") {
		t.Errorf("error %v:\n%s", err, s)
	}
}
