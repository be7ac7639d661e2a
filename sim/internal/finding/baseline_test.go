package finding

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

const baseline = `apiVersion: vmreplay/v1alpha1
kind: Baseline
causes:
  - {id: 0000000a, scenario: web, reason: harmless, owner: ann}
  - {id: 12345678, scenario: web, reason: harmless, owner: bob}
  - {id: 1234e567, scenario: other, reason: harmless, owner: bob}
`

func known(t *testing.T, text string) ([]Known, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "known.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return ReadBaseline(path)
}

// Only findings that the baseline lacks are new, and entries that are no longer found are reported
// as gone.
func TestBaseline(t *testing.T) {
	all, err := known(t, baseline)
	if err != nil {
		t.Fatal(err)
	}
	r := &Report{Scenario: "web", Budget: DefaultBudget, Depth: DefaultDepth, Findings: []Finding{{ID: "0000000a"}, {ID: "1234e567"}}}
	r.Compare(all)
	if r.New() != 1 || r.Findings[0].Known == nil || r.Findings[0].Known.Owner != "ann" || len(r.Gone) != 1 || r.Gone[0].ID != "12345678" {
		t.Errorf("%d new, %v known, %v gone", r.New(), r.Findings[0].Known, r.Gone)
	}
	early := &Report{Scenario: "web", Budget: DefaultBudget, Depth: DefaultDepth, Interrupted: true}
	if early.Compare(all); len(early.Gone) > 0 {
		t.Errorf("a search that ended early says that %v are gone", early.Gone)
	}
}

// A search that is smaller than the one that found a baseline entry cannot report that entry as
// gone.
func TestTooSmallToMiss(t *testing.T) {
	all, err := known(t, strings.Replace(baseline, "owner: ann", "owner: ann, budget: 40", 1))
	if err != nil {
		t.Fatal(err)
	}
	r := &Report{Scenario: "web", Budget: 40, Depth: DefaultDepth}
	r.Compare(all)
	want := []string{
		"gone: 0000000a, harmless (ann): --update-baseline removes it from the baseline",
		"not found: 12345678, harmless (bob): search with budget 2000 and depth 2 to confirm that it is gone",
	}
	if got := r.Baseline(); !slices.Equal(got, want) {
		t.Errorf("want %q, found %q", want, got)
	}
	shallow := &Report{Scenario: "web", Budget: DefaultBudget, Depth: 1}
	if shallow.Compare(all); len(shallow.Gone) > 0 {
		t.Errorf("a search without pairs says that %v are gone", shallow.Gone)
	}
}

func TestBadBaseline(t *testing.T) {
	for text, want := range map[string]string{
		strings.Replace(baseline, "v1alpha1", "v9", 1):         "known.yaml:1:13: expected apiVersion: vmreplay/v1alpha1",
		strings.Replace(baseline, "reason: harmless, ", "", 1): `known.yaml:4:5: `,
		strings.Replace(baseline, "reason", "raeson", 1):       `did you mean "reason"?`,
		strings.Replace(baseline, "0000000a", "000000a", 1):    "known.yaml:4:10: id: expected eight hexadecimal digits",
		strings.Replace(baseline, "0000000a", "12345678", 1):   "known.yaml:5:5: expected each cause once, found 12345678 of web in line 4 already",
		strings.Replace(baseline, "ann", blankOwner, 1):        "expected who will fix it, found the blank WHO",
		"apiVersion: vmreplay/v1alpha1\nkind: Baseline\n":      `"causes"`,
	} {
		if _, err := known(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q in it", err, want)
		}
	}
}

// A baseline entry is reported as gone only if every shard finished and none found it.
func TestGoneOfShards(t *testing.T) {
	all := []Known{{ID: "a"}, {ID: "b"}}
	for name, c := range map[string]struct {
		second Report
		gone   []Known
	}{
		"finds one":      {Report{Findings: []Finding{{ID: "a"}}}, all[1:]},
		"ends early":     {Report{Interrupted: true}, nil},
		"has no verdict": {Report{NoVerdict: []NoVerdict{{}}}, nil},
	} {
		first := &Report{Shards: []int{1}, Of: 2}
		c.second.Shards, c.second.Of = []int{2}, 2
		first.Compare(all)
		c.second.Compare(all)
		merged, err := Merge([]*Report{first, &c.second})
		if err != nil {
			t.Fatal(err)
		}
		if len(first.Gone) > 0 || !slices.Equal(merged[0].Gone, c.gone) {
			t.Errorf("the second %s: gone from the first %v, from both %v, want %v", name, first.Gone, merged[0].Gone, c.gone)
		}
	}
}

func TestRenamedScenario(t *testing.T) {
	r := &Report{Scenario: "site", Findings: []Finding{{ID: "a"}, {ID: "b"}}}
	r.Compare([]Known{{ID: "a", Scenario: "web"}, {ID: "b", Scenario: "web"}, {ID: "b", Scenario: "site"}})
	summary := Summarize([]*Report{r})
	var markdown, sarif strings.Builder
	if err := errors.Join(summary.WriteMarkdown(&markdown), SARIF(&sarif, []*Report{r}, nil)); err != nil {
		t.Fatal(err)
	}
	text := summary.RenderAll(render.Layout{Verbose: true})
	for output, notes := range map[string]int{text: 1, markdown.String(): 1, sarif.String(): 2} { // a SARIF message has a text and a Markdown form
		if r.New() != 1 || strings.Count(output, "only for the scenario web") != notes {
			t.Errorf("%d new:\n%s", r.New(), output)
		}
	}
}
