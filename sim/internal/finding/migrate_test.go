package finding

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestUpdateReplacesFormerIDs(t *testing.T) {
	const header = "apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n"
	const before = header + `  # ticket 7
  - id: "0000000a" # seen in May
    reason: a race
    owner: storage
  # ticket 8
  - id: "0000000b"
    reason: the same race
    owner: network
  - id: "0000000c"
    reason: two bugs
  - id: "0000000d"
    reason: not found
`
	const after = header + `  # ticket 7
  # ticket 8
  - id: "00000001" # seen in May
    reason: a race; the same race
    owner: storage, network
  - id: "00000002"
    reason: two bugs
  - id: "0000000d"
    reason: not found
  - id: "00000003"
    reason: two bugs
`
	path := filepath.Join(t.TempDir(), "baseline.yaml")
	if err := os.WriteFile(path, []byte(before), 0o600); err != nil {
		t.Fatal(err)
	}
	known, err := OpenBaseline(path, false)
	if err != nil {
		t.Fatal(err)
	}
	reports := []*Report{{Scenario: "a", Findings: []Finding{
		{ID: "00000001", FormerIDs: []string{"0000000a", "0000000b"}, Known: &known[0]},
		{ID: "00000002", FormerIDs: []string{"0000000c"}, Known: &known[2]},
		{ID: "00000003", FormerIDs: []string{"0000000c"}, Known: &known[2]},
		{ID: "00000004", Doubt: "sidecar"},
	}}}
	for _, want := range []BaselineUpdate{{Migrated: 3}, {}} {
		change, err := UpdateBaseline(path, reports, AllScenarios)
		text, _ := os.ReadFile(path)
		if diff := cmp.Diff(after, string(text)); diff != "" || err != nil || change != want {
			t.Errorf("got %+v and the error %v, want %+v (-want +got):\n%s", change, err, want, diff)
		}
	}
}

func TestUpdateKeepsTheScenariosOfFormerIDs(t *testing.T) {
	const header = "apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n"
	const before = header + `  - {id: "0000000a", scenario: a, reason: a create}
  - {id: "0000000b", scenario: a, reason: an update}
  - {id: "0000000a", scenario: b, reason: a create}
  - {id: "0000000a", scenario: c, reason: not searched}
`
	const after = header + `  - {id: "00000001", scenario: a, reason: a create; an update}
  - {id: "00000001", scenario: b, reason: a create}
  - {id: "0000000a", scenario: c, reason: not searched}
`
	path := filepath.Join(t.TempDir(), "baseline.yaml")
	if err := os.WriteFile(path, []byte(before), 0o600); err != nil {
		t.Fatal(err)
	}
	known, err := OpenBaseline(path, false)
	if err != nil {
		t.Fatal(err)
	}
	var reports []*Report
	for _, scenario := range []string{"a", "b"} {
		r := &Report{Scenario: scenario, Findings: []Finding{{ID: "00000001", FormerIDs: []string{"0000000a", "0000000b"}}}}
		r.Compare(known)
		reports = append(reports, r)
	}
	change, err := UpdateBaseline(path, reports, PerScenario)
	text, _ := os.ReadFile(path)
	if diff := cmp.Diff(after, string(text)); diff != "" || err != nil || change != (BaselineUpdate{Migrated: 3}) {
		t.Errorf("got %+v and the error %v (-want +got):\n%s", change, err, diff)
	}
}
