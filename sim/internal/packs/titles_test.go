package packs_test

import (
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/deckhousecheckout"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/kubevirtcheckout"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovncheckout"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// A user of try has not read the pack's scenarios, so the name and the expression of a check explain nothing.
func TestSearchedChecksOfCheckoutsHavePlainWords(t *testing.T) {
	for _, sc := range slices.Concat(ovncheckout.Profile().Searched(), deckhousecheckout.Profiles()[0].Searched(), kubevirtcheckout.Profile().Searched()) {
		checkPlainWords(t, sc)
	}
}

func checkPlainWords(t *testing.T, sc operator.ProfileScenario) {
	t.Helper()
	var file struct {
		Expect []struct {
			Name, Title, Effect, NoWriteLoop string
			RetriesBackOff                   bool
		}
	}
	if err := yaml.Unmarshal(sc.Text, &file); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, c := range file.Expect {
		names = append(names, c.Name)
		if c.NoWriteLoop == "" && !c.RetriesBackOff && (c.Title == "" || c.Effect == "") { // a loop is described from the run
			t.Errorf("%s: the check %s lacks a title or an effect", sc.Name, c.Name)
		}
	}
	for _, name := range sc.Distinct {
		if !slices.Contains(names, name) {
			t.Errorf("%s has no check %s", sc.Name, name)
		}
	}
}

func TestFindingWithFaultsHasThePlainWordsOfItsCheck(t *testing.T) {
	r := searched(t, "scenarios/ovn/live-migration.yaml", "scheduling-retry", faults.Options{Budget: 12, First: true})
	if len(r.Findings) == 0 {
		t.Fatal("want a finding, got none")
	}
	f := &r.Findings[0]
	if f.ID != "30037b77" || f.Summary() != "A migrating VM's port is not set up for the target node" { // the ID is that of the releases
		t.Errorf("got the finding %s: %s", f.ID, f.Summary())
	}
	wantLines(t, f.Account.Effect[0], "the target pod waits for its network")
	other := finding.New(&finding.Evidence{Stated: &finding.Statement{Cause: f.Cause, Account: f.Account}})
	if !finding.LookAlike(f, f) || finding.LookAlike(f, other) {
		t.Error("want the differing write, and not the check's title alone, to make failures look alike")
	}
}
