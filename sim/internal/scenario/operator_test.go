package scenario_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
)

const podSetup = `kind: Pod
given:
  objects: [{apiVersion: v1, kind: Node, metadata: {name: node}}]
  systems: [{host: guessed.example, routes: [{get: /}]}]
controllers: [{name: operator, type: toy}]
timeline: [{at: 20s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: helper}}}]
sample: {apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: web}, spec: {hostname: a, subdomain: b, priority: 1}}
repository: `

const withOperator = "given: {operator: Pod, without: [Pod/helpr]}"

// loadWithSetup loads a scenario whose body begins on line 4.
func loadWithSetup(t *testing.T, body string) (*scenario.Scenario, error) {
	t.Helper()
	cat := catalog()
	cat.Setups = t.TempDir()
	for name, text := range map[string]string{
		"pod.yaml": podSetup + strconv.Quote(cat.Setups), "kinds.txt": "Pod",
		"other.yml": "apiVersion: v1\nkind: Node\nmetadata: {name: first}\n---\napiVersion: v1\nkind: Pod\nmetadata: {name: other}\n",
	} {
		if err := os.WriteFile(filepath.Join(cat.Setups, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return scenario.Load(files(map[string]string{"a.yaml": "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: a}\n" + body}), "a.yaml", nil, cat)
}

func appliedIn(s *scenario.Scenario) string {
	var all []string
	for _, e := range s.Timeline {
		o := e.Do.(*event.Apply).Object
		spec, _ := json.Marshal(o.Content["spec"])
		all = append(all, fmt.Sprintf("%s %s %s", e.At, o.Key(), spec))
	}
	return strings.Join(all, "; ")
}

func TestOperatorExpands(t *testing.T) {
	const helper = "{apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: helper}}"
	for _, c := range []struct{ given, event, want string }{
		{"", "at: 30s, apply: {sample: Pod, spec: {hostname: c, subdomain: null}}", `20s shop/helper null; 30s shop/web {"hostname":"c","priority":1}`},
		{"without: [Pod/helper]", "at: 30s, apply: {sample: other.yml}", "30s shop/other null"},
		{"objects: [" + helper + "]", "at: 30s, apply: {sample: Pod, metadata: {name: b}, spec: null}", "30s shop/b null"},
		{"", "at: 10s, apply: " + helper, "10s shop/helper null"},
		{"", "at: 40s, apply: " + helper, "20s shop/helper null; 40s shop/helper null"},
	} {
		s, err := loadWithSetup(t, "given: {operator: Pod, systems: [{host: own.example}], "+c.given+"}\ntimeline: [{"+c.event+"}]\n")
		if err != nil {
			t.Fatal(err)
		}
		if got := appliedIn(s); got != c.want || s.Given.Objects[0].Key() != "node" || s.Given.Systems[0].Host != "own.example" || !s.Given.Systems[1].Routes[0].Optional {
			t.Errorf("want %s, the node and both stubs, got %s of\n%s", c.want, got, s.Expanded)
		}
		alone, err := scenario.Load(files(map[string]string{"a.yaml": string(s.Expanded)}), "a.yaml", nil, catalog())
		if err != nil || appliedIn(alone) != c.want {
			t.Errorf("want the same scenario without setups, got %v of\n%s", err, s.Expanded)
		}
	}
}

func TestOperatorReportsMistakesInPlace(t *testing.T) {
	for body, want := range map[string]string{
		"given: {operator: Pud}": `4:19: unknown kind of the operator "Pud"`,
		"given: {operator: []}":  "4:19: the kind: expected",
		withOperator:             `did you mean "Pod/helper"`,
		"given: {operator: Pod, objects: [{sample: ../a.yaml}]}": "4:43: sample: ../a.yaml",
		"given: {operator: Pod}\ntimeline: 3":                    "5:11: timeline: expected a list",
		"given: {objects: [{sample: Pod}]}":                      "add operator: KIND",
		"given: {without: [Pod/helper]}":                         "add operator",
	} {
		if _, err := loadWithSetup(t, body); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", body, want, err)
		}
	}
}

func TestFoldersMayHoldManifests(t *testing.T) {
	folder := map[string]string{
		"a.yaml":      "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: a}\n",
		"crds/b.yaml": "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n",
	}
	if all, err := scenario.LoadTree(files(folder), ".", nil, catalog()); err != nil || len(all) != 1 {
		t.Errorf("want one scenario, got %d and %v", len(all), err)
	}
	for _, text := range []string{"apiVersion: vmreplay/v1\nkind: Scenario\n", "apiVersion: vmreplay/v1alpha1\nkind: Senario\n", "until: 1s\n"} {
		folder["c.yaml"] = text
		if _, err := scenario.LoadTree(files(folder), ".", nil, catalog()); err == nil {
			t.Errorf("want an error for %q", text)
		}
	}
}
