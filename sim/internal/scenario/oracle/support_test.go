package oracle_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var simulator = sync.OnceValues(func() (*run.Simulator, error) {
	s, err := sim.New(sim.Pack{Name: "sites", Controllers: []run.RunnableController{{Type: "sites", Variants: []string{"none"}, Run: runSiteOperator}}})
	if err != nil {
		return nil, err
	}
	return s.With("testdata/sites.yaml")
})

const allChecks = `
  - {name: path-independent, pathIndependent: true}
  - {name: recovers, recovers: true}
  - {name: repairs, repairs: true}
  - {name: cleans-up, cleansUp: true}
  - {name: restart-changes-nothing, restartChangesNothing: true}`

// scenarioText returns a scenario whose events are 20 s apart. more holds further sections, and expect
// the checks.
func scenarioText(given, more, expect string, events ...string) string {
	text := fmt.Sprintf(`apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: history}
given: {fakes: cluster, %s}
controllers: [{name: operator, type: sites}]
until: %ds
%s
expect: %s
timeline:
`, given, 20*len(events)+50, more, expect)
	for i, e := range events {
		text += fmt.Sprintf("  - {at: %ds, %s}\n", 20*i+1, e)
	}
	return text
}

func parse(t *testing.T, text string) (*run.LoadedScenario, error) {
	t.Helper()
	s, err := simulator()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "history.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	all, err := s.Load(file)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

func load(t *testing.T, text string) *run.LoadedScenario {
	t.Helper()
	s, err := parse(t, text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// runTwice fails the test unless both runs have the same hash and the same results.
func runTwice(t *testing.T, s *run.LoadedScenario, quirks string, o sim.Options) *run.Result {
	t.Helper()
	first, second := sim.Run(t, s, quirks, o), sim.Run(t, s, quirks, o)
	if r := run.Confirm(first, second); r.Status != run.Judged {
		t.Fatal(r.Status, r.Detail)
	}
	if diff := cmp.Diff(first.Checks, second.Checks); diff != "" {
		t.Fatalf("(-first +second):\n%s", diff)
	}
	return first
}

func createNamed(name, spec string) string {
	return fmt.Sprintf("apply: {apiVersion: example.com/v1, kind: Site, metadata: {name: %s, namespace: shops}, spec: {%s}}", name, spec)
}

func create(spec string) string { return createNamed("shop", spec) }

func patch(kind, name, merge string) string {
	return fmt.Sprintf("patch: {kind: %s, name: %s, merge: {%s}}", kind, name, merge)
}

func edit(spec string) string { return patch("Site", "shops/shop", "spec: {"+spec+"}") }

func remove(kind, more string) string {
	return fmt.Sprintf("delete: {kind: %s, name: shops/shop, %s}", kind, more)
}

// A historyCase is an operator with some quirks, what happens to it, and the verdict.
type historyCase struct {
	name, quirks string
	events       []string
	// given is the scenario's section of that name, and more holds further sections.
	given, more string
	// fails is the oracle that fails, followed by the symptom of its first difference.
	fails string
	// says is a part of the message of some check.
	says string
	// exempt is a reason that some oracle must give.
	exempt run.Reason
}

func events(all ...string) []string { return all }

func verdictOf(r *run.Result) string {
	var all []string
	for _, v := range r.Violations {
		all = append(all, v.Oracle+": "+v.Differences[0].Symptom())
	}
	return strings.Join(all, "; ")
}

func messagesOf(r *run.Result) (text string) {
	for _, c := range r.Checks {
		text += c.Name + ": " + c.Message + "\n"
	}
	return text
}

// testHistories runs each history with the five oracles that compare the operator with itself.
func testHistories(t *testing.T, all []historyCase) { testHistoriesWith(t, allChecks, all) }

var seeded = sim.Options{Seed: 1}

func testHistoriesWith(t *testing.T, checks string, all []historyCase) {
	for _, h := range all {
		t.Run(h.name, func(t *testing.T) {
			r := runTwice(t, load(t, scenarioText(h.given, h.more, checks, h.events...)), h.quirks, seeded)
			others := slices.DeleteFunc(r.Failed(), func(name string) bool {
				return strings.HasPrefix(h.fails, name+":") || name == "timeline" && h.exempt == oracle.RefusedEvent
			})
			if got := verdictOf(r); got != h.fails || len(others) > 0 {
				t.Errorf("got %q, want %q\n%s", got, h.fails, messagesOf(r))
			}
			if !strings.Contains(strings.Join(strings.Fields(messagesOf(r)), " "), h.says) {
				t.Errorf("want %q in:\n%s", h.says, messagesOf(r))
			}
			if h.exempt != "" && !slices.ContainsFunc(r.NotCompared, func(e run.Exemption) bool { return e.Reason == h.exempt }) {
				t.Errorf("got the exemptions %v, want %q", r.NotCompared, h.exempt)
			}
		})
	}
}
