package upgrade_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
)

func TestScenarioOverlapsTheReleases(t *testing.T) {
	role := func(name, verb string) map[string]any {
		return map[string]any{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": map[string]any{"name": name}, "rules": verb}
	}
	text := []byte(`{metadata: {name: shop}, given: {}, controllers: [{name: operator, type: tree}], timeline: [{at: 1m, restart: operator}]}`)
	from := &upgrade.Deployed{Scenario: text, Tree: "operator", Installed: []map[string]any{role("same", "get"), role("changed", "get"), role("gone", "get")}}
	to := &upgrade.Deployed{Scenario: text, Tree: "operator", Installed: []map[string]any{role("same", "get"), role("changed", "list")}}
	for apart, want := range map[bool][]string{
		false: {"0s crash operator", "1m restart old-operator", "4m50s apply", "4m51s restart operator", "5m crash old-operator", "5m delete"},
		true:  {"0s crash operator", "1m restart old-operator", "5m crash old-operator", "5m apply", "5m delete", "5m1s restart operator"},
	} {
		scenario, err := upgrade.Scenario(from, to, upgrade.Takeover{At: 5 * time.Minute, Apart: apart})
		var parsed struct{ Timeline []map[string]any }
		if err != nil || yaml.Unmarshal(scenario, &parsed) != nil {
			t.Fatalf("got %v and the scenario:\n%s", err, scenario)
		}
		var got []string
		for _, e := range parsed.Timeline {
			for keyword, value := range e {
				if process, ok := value.(string); ok && keyword != "at" {
					got = append(got, fmt.Sprint(e["at"], " ", keyword, " ", process))
				} else if !ok {
					got = append(got, fmt.Sprint(e["at"], " ", keyword))
				}
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("apart %v (-want +got):\n%s", apart, diff)
		}
	}
}
