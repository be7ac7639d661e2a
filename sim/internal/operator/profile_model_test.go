package operator_test

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
)

const written = `
given: {objects: [{kind: Node}]}
controllers: [{name: toy, type: toy, leaderElection: default/toy}]
informerDelays: [{process: toy, hold: {from: 500ms, until: heard}}]
timeline: [{at: 1s, restart: toy}, {name: heard, once: other, after: 2s}]
schedule: [{point: "toy: call memory #1"}, {point: "toy: get Pod #1", variants: [fixed]}]
until: 40s
expect:
  - {name: soon, eventually: &ready ready, within: 1s, variants: [fixed]}
  - {name: later, eventually: *ready, within: 1s, of: heard}
  - {name: calm, quiet: {from: 5s}}
  - {name: delays, backoff: {process: toy}}
verdicts: {green: [fixed]}
`

const adapted = `
given: {objects: [{kind: Node}, {kind: Namespace}], crds: [../crds]}
controllers: [{name: operator, type: tree, leaderElection: default/toy}]
informerDelays: [{process: operator, hold: {from: 20.5s, until: heard}}]
timeline: [{at: 21s, restart: operator}, {name: heard, once: other, after: 2s}]
schedule: [{point: "operator: call disk #1"}, {point: "operator: get Pod #1", optional: true}]
until: 1m
expect:
  - {name: later, eventually: ready, within: 1s, of: heard}
  - {name: calm, quiet: {from: 25s}}
  - {name: delays, backoff: {process: operator}}
  - {name: own}
`

func TestScenariosOfAModelRunTheProgram(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	m := operator.Model{
		Files: fstest.MapFS{"toy/a.yaml": file(written), "toy/b.yaml": file(written), "toy/c.yaml": file("[")}, Dir: "toy",
		Additions: fstest.MapFS{"all.yaml.txt": file("given: {objects: [{kind: Namespace}]}"), "b.yaml.txt": file("expect: [{name: own}]")},
		StartUp:   20 * time.Second, Replacements: []string{"memory", "disk"}, Searched: []string{"b"}, Omitted: []string{"c"},
	}
	all, err := m.Scenarios()
	if err != nil || len(all) != 2 || all[0].Name != "b" || all[0].Unsearched || !all[1].Unsearched || all[0].SearchFrom != m.StartUp {
		t.Fatalf("want b, which is searched, and a, found %+v, %v", all, err)
	}
	parse := func(text []byte) (v map[string]any) {
		if err := yaml.Unmarshal(text, &v); err != nil {
			t.Fatal(err)
		}
		return v
	}
	if diff := cmp.Diff(parse([]byte(adapted)), parse(all[0].Text)); diff != "" {
		t.Error(diff)
	}
	rated := parse(all[1].WithVerdicts)
	first := map[string]any{"name": "soon", "eventually": "ready", "within": "1s", "of": "20s", "variants": []any{"fixed"}}
	if checks := rated["expect"].([]any); !cmp.Equal(checks[0], any(first)) || len(checks) != 4 || rated["verdicts"] == nil || !strings.Contains(string(all[1].WithVerdicts), "type: toy") {
		t.Errorf("want the model's type, verdicts and checks, found\n%s", all[1].WithVerdicts)
	}
	m.Omitted = nil
	if _, err := m.Scenarios(); err == nil || !strings.Contains(err.Error(), "scenario c") {
		t.Errorf("want an error that names the broken scenario, found %v", err)
	}
}
