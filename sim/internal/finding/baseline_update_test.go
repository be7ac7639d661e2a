package finding

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

func file(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "baseline.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func searched(scenario string, found ...Finding) *Report {
	return &Report{Scenario: scenario, Budget: 50, Depth: 2, Shards: []int{1}, Of: 1, Findings: found}
}

var (
	duplicate = Finding{ID: "00000123", Cause: cause.Cause{Check: "once", Difference: &cause.WriteDifference{Process: "op", Write: "create Pod"}}}
	faultFree = Finding{ID: cause.Cause{Check: "same-end"}.ID(), Cause: cause.Cause{Check: "same-end"}}
)

const edited = `apiVersion: vmreplay/v1alpha1
kind: Baseline
causes:
  # see the tracker
  - {id: aaaaaaaa, reason: rare, owner: storage team}
  - {id: bbbbbbbb, reason: fixed by now, budget: 10}
`

func TestUpdateKeepsEditsAndIsIdempotent(t *testing.T) {
	for name, text := range map[string]string{"plain": edited, "CRLF and BOM": "\ufeff" + strings.ReplaceAll(edited, "\n", "\r\n"), "trailing marker": edited + "---\n"} {
		t.Run(name, func(t *testing.T) {
			path := file(t, text)
			entries, err := OpenBaseline(path, true)
			if err != nil {
				t.Fatal(err)
			}
			reports := []*Report{searched("a", duplicate, faultFree), searched("b", duplicate)}
			for _, k := range entries {
				MarkUnfound(k, reports)
			}
			for _, want := range []BaselineUpdate{{Added: 2, Removed: 1}, {}} {
				if got, err := UpdateBaseline(path, reports, AllScenarios); got != want || err != nil {
					t.Fatalf("got %+v, %v; want %+v", got, err, want)
				}
			}
			got, err := OpenBaseline(path, false)
			want := []Known{
				{ID: "aaaaaaaa", Reason: "rare", Owner: "storage team", Budget: DefaultBudget, Depth: 2}, // needs a larger search
				{ID: "00000123", Reason: "once: op makes an extra write (create Pod)", Budget: 50, Depth: 2},
				{ID: faultFree.ID, Scenario: "a", Reason: "same-end", Budget: 50, Depth: 2},
			}
			if diff := cmp.Diff(want, got); diff != "" || err != nil {
				t.Errorf("%v (-want +got):\n%s", err, diff)
			}
			if text, _ := os.ReadFile(path); !strings.Contains(string(text), "# see the tracker") {
				t.Errorf("the comment is lost:\n%s", text)
			}
		})
	}
}

// A process that is killed during an update leaves the old file or the new one, because the old
// file is never written to.
func TestUpdateNeverWritesInPlace(t *testing.T) {
	path := file(t, edited)
	if err := os.Link(path, path+".link"); err != nil {
		t.Fatal(err)
	}
	if change, err := UpdateBaseline(path, []*Report{searched("a", duplicate)}, AllScenarios); err != nil || change.Added != 1 {
		t.Fatal(change, err)
	}
	if old, err := os.ReadFile(path + ".link"); err != nil || string(old) != edited {
		t.Errorf("the old file was modified: %v\n%s", err, old)
	}
}

func TestIncompleteSearchCallsNothingGone(t *testing.T) {
	reports := []*Report{searched("a"), searched("b")}
	reports[1].Interrupted = true
	MarkUnfound(Known{ID: "aaaaaaaa", Budget: 1, Depth: 1}, reports)
	if len(reports[0].Gone)+len(reports[0].Missed) > 0 {
		t.Errorf("got %+v", reports[0])
	}
}

func TestUnusableBaselineIsLeftAlone(t *testing.T) {
	for text, want := range map[string]string{
		strings.Replace(edited, "v1alpha1", "v2", 1): "a newer release wrote this baseline; upgrade vmreplay",
		edited + "<<<<<<< HEAD\n":                    "baseline.yaml:",
	} {
		path := file(t, text)
		if _, err := UpdateBaseline(path, []*Report{searched("a", duplicate)}, AllScenarios); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
		if after, _ := os.ReadFile(path); string(after) != text {
			t.Errorf("the file changed:\n%s", after)
		}
	}
}

// A search that ended early, or in which a run has no verdict, may have missed the entry's finding.
func TestOnlyCompleteSearchesCallAnEntryGone(t *testing.T) {
	for name, test := range map[string]struct {
		second Report
		gone   int
	}{
		"is complete":    {*searched("b"), 1},
		"ends early":     {Report{Interrupted: true}, 0},
		"has no verdict": {Report{NoVerdict: []NoVerdict{{}}}, 0},
	} {
		first := searched("a")
		MarkUnfound(Known{ID: "aaaaaaaa", Budget: 1, Depth: 1}, []*Report{first, &test.second})
		if got := len(first.Gone) + len(test.second.Gone); got != test.gone {
			t.Errorf("the second search %s: got %d entries that are gone, want %d", name, got, test.gone)
		}
	}
}
