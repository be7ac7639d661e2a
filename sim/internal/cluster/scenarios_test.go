package cluster_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// TestScenarios runs each scenario in testdata twice. All its checks must pass and be exercised.
func TestScenarios(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.yaml")
	if len(files) == 0 {
		t.Fatal("want scenarios in testdata, found none")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			scenario, err := loadScenario(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range runTwice(t, scenario).Checks {
				if !c.OK || c.Vacuous {
					t.Errorf("%s: %s", c.Name, c.Message)
				}
			}
		})
	}
}

func loadScenario(file string) (*run.LoadedScenario, error) {
	simulator, err := sim.New()
	if err != nil {
		return nil, err
	}
	scenarios, err := simulator.Load(file)
	if err != nil {
		return nil, err
	}
	return scenarios[0], nil
}

// runTwice runs a scenario twice, and fails the test if the runs differ.
func runTwice(t *testing.T, scenario *run.LoadedScenario) *sim.Result {
	t.Helper()
	first, second := sim.Run(t, scenario, "none", sim.Options{Seed: 7}), sim.Run(t, scenario, "none", sim.Options{Seed: 7})
	if r := run.Confirm(first, second); r.Status != run.Judged {
		t.Fatal(r.Status, r.Detail)
	}
	return first
}

// userSteps returns the time, name and outcome of each step that an event of the scenario's
// timeline took.
func userSteps(r *sim.Result) (all []string) {
	for _, s := range r.Trace.Steps {
		if s.Point.Process == engine.User || s.Point.Detail == "no heartbeat" {
			all = append(all, fmt.Sprintf("%s %s => %s", s.At, s.Point, s.Outcome))
		}
	}
	return all
}

// inline loads a scenario, given without its header, that runs all simulated cluster components.
func inline(t *testing.T, text string) (*run.LoadedScenario, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "inline.yaml")
	const header = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: inline}\ngiven: {fakes: cluster}\n"
	if err := os.WriteFile(file, []byte(header+text), 0o600); err != nil {
		t.Fatal(err)
	}
	return loadScenario(file)
}

// TestStepsOfNodeEvents checks the names of the steps that timeline events such as drain take,
// because saved fault schedules refer to those names.
func TestStepsOfNodeEvents(t *testing.T) {
	const (
		pod    = "{at: 0s, apply: {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default}, spec: {nodeName: node-a, containers: [{name: c, image: c}]}}}, "
		budget = "{at: 0s, apply: {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b, namespace: default}, spec: {minAvailable: 1, selector: {}}}}, "
		denied = " => Cannot evict pod as it would violate the pod's disruption budget."
	)
	for _, c := range []struct {
		name, timeline string
		want           []string // expected last steps of the timeline events
	}{
		{"a denied eviction is retried", pod + budget + "{at: 10s, drain: node-a}, {at: 17s, delete: {kind: PodDisruptionBudget, name: default/b}}", []string{
			"10s user: drain Node node-a #1 => ok", "10s user: evict Pod default/p #1" + denied, "15s user: evict Pod default/p #2" + denied,
			"17s user: delete PodDisruptionBudget default/b #1 => ok", "20s user: evict Pod default/p #3 => ok"}},
		{"a deleted pod is not evicted", pod + budget + "{at: 10s, drain: node-a}, {at: 11s, delete: {kind: Pod, name: default/p}}", []string{
			"15s user: evict Pod default/p #2 => skipped: the pod is already deleted"}},
		{"a deleted node cannot be drained", "{at: 1s, delete: {kind: Node, name: node-a}}, {at: 2s, drain: node-a}", []string{
			`2s user: drain Node node-a #1 => nodes "node-a" not found`}},
		{"a second loss gets its full grace period", "{at: 1s, loseNode: node-a}, {at: 2s, recoverNode: node-a}, {at: 3s, loseNode: node-a}", []string{
			"2s user: recover Node node-a #1 => ok", "3s user: lose Node node-a #2 => ok",
			"51s node-lifecycle-controller: timer Node node-a no heartbeat #1 => skipped: the node was recovered in time", "53s node-lifecycle-controller: timer Node node-a no heartbeat #2 => ok"}},
		{"a lost node is deleted", "{at: 1s, loseNode: node-a}, {at: 2s, delete: {kind: Node, name: node-a}}, {at: 1m, recoverNode: node-a}", []string{
			`51s node-lifecycle-controller: timer Node node-a no heartbeat #1 => nodes "node-a" not found`, "1m0s user: recover Node node-a #1 => the node node-a does not exist"}},
		{"a node cannot join twice", "{at: 1s, joinNode: node-d}, {at: 2s, joinNode: node-d}", []string{
			"1s user: join Node node-d #1 => ok", "2s user: join Node node-d #2 => the node node-d already exists: delete it first, or use recoverNode"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			scenario, err := inline(t, "until: 3m\ntimeline: ["+c.timeline+"]")
			if err != nil {
				t.Fatal(err)
			}
			steps := userSteps(runTwice(t, scenario))
			if diff := cmp.Diff(c.want, steps[max(0, len(steps)-len(c.want)):]); diff != "" {
				t.Errorf("steps (-want +found):\n%s", diff)
			}
		})
	}
}

func TestInvalidNodeEvents(t *testing.T) {
	for _, c := range []struct{ event, want string }{
		{"drain: node-x", `unknown node "node-x"`},
		{"loseNode: node-x", `unknown node "node-x"`},
		{"recoverNode: node-x", `unknown node "node-x"`},
		{"joinNode: Node_D", `expected a node name such as node-d, found "Node_D"`},
		{"joinNode: {labels: {a: b}}", `"name"`},
		{"joinNode: {name: node-d, labels: {a: b c}}", `labels: Invalid value: "b c"`},
	} {
		if _, err := inline(t, "timeline: [{at: 1s, "+c.event+"}]"); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want an error with %q, found %v", c.event, c.want, err)
		}
	}
}
