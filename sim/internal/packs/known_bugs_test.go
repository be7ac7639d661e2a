package packs_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/semver"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// packsWithBugs are the neighbours whose profiles list known bugs. Each has a page of that name in docs/reference.
var packsWithBugs = []string{"kube-ovn", "kubevirt"}

// checksByScenario returns the names of the checks that each scenario of a profile can fail.
func checksByScenario(t *testing.T, p *operator.Profile) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	for _, sc := range p.Scenarios() {
		doc, err := yamledit.Parse(sc.Text)
		if err != nil {
			t.Fatal(err)
		}
		all[sc.Name] = []string{check.NoPanic}
		for _, c := range yamledit.Items(doc.Root, "expect") {
			all[sc.Name] = append(all[sc.Name], yamledit.Text(c, "name"))
		}
	}
	return all
}

// A renamed scenario or check would silently leave its bug out of the backport list.
func TestKnownBugsNameTheChecksOfTheirPack(t *testing.T) {
	for _, name := range packsWithBugs {
		p := operator.NeighbourProfile(name)
		unclaimed := checksByScenario(t, p)
		for _, bug := range p.Known.Bugs {
			for scenario, checks := range bug.Fails {
				for _, c := range checks {
					if !slices.Contains(unclaimed[scenario], c) {
						t.Errorf("%s: want a scenario %s with the check %s, and only one bug for that scenario", name, scenario, c)
					}
				}
				delete(unclaimed, scenario)
			}
			if fix := bug.Fix; fix != nil && (len(fix.Releases) == 0 || !slices.IsSortedFunc(fix.Releases, semver.Compare)) {
				t.Errorf("%s: want releases in ascending order, got %v", fix.PullRequest, fix.Releases)
			}
		}
	}
}

func TestTheManualListsTheBugsWithoutAFix(t *testing.T) {
	for _, name := range packsWithBugs {
		table := "| Scenario | Effect | Cause |\n|---|---|---|\n"
		for _, bug := range operator.NeighbourProfile(name).Known.Bugs {
			if bug.Fix == nil {
				table += fmt.Sprintf("| `%s` | %s | %s |\n", strings.Join(slices.Sorted(maps.Keys(bug.Fails)), "`, `"), bug.Effect, bug.Cause)
			}
		}
		page, err := os.ReadFile(simDir + "/../docs/reference/" + name + ".md")
		if err != nil || !strings.Contains(string(page)+"\n", "\n\n"+table+"\n") {
			t.Errorf("want this table in docs/reference/%s.md (error %v):\n%s", name, err, table)
		}
	}
}

func TestScenariosFollowTheNamespaceOfTheProgram(t *testing.T) {
	p := operator.NeighbourProfile("kube-ovn")
	i := slices.IndexFunc(p.Scenarios(), func(sc operator.ProfileScenario) bool { return sc.Name == "leader-election" })
	text := string(p.ScenariosIn("ours")[i].Text)
	if strings.Contains(text, "kube-system") || !strings.Contains(text, "leaderOnly: ours/kube-ovn-controller") {
		t.Errorf("want the Lease in the program's namespace, got\n%s", text)
	}
}
