package export

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/finding/export/exporttest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var update = flag.Bool("update", false, "rewrite the golden files")

var simulator = sync.OnceValues(func() (*run.Simulator, error) {
	result := func(ctx context.Context, env *agent.Env, quirks string) error {
		return exporttest.Run(ctx, sim.RESTConfig(env), sim.Logger(env), strings.Fields(quirks)...)
	}
	s, err := sim.New(sim.Pack{Name: "sites", Controllers: []run.RunnableController{{Type: "sites", Variants: []string{"none"}, Run: result}}})
	if err != nil {
		return nil, err
	}
	return s.With("exporttest/sites.yaml")
})

// A bug is a scenario that fails with some quirks of the operator.
type bug struct {
	name, quirks string
	// check is the keyword of the oracle, or a whole check.
	check string
	// events are 90 s apart. given and more hold further YAML.
	events      []string
	given, more string
}

func site(spec string) string {
	return "apply: {apiVersion: example.com/v1, kind: Site, metadata: {name: shop, namespace: default}, spec: {" + spec + "}}"
}

func edit(spec string) string {
	return "patch: {kind: Site, name: default/shop, merge: {spec: {" + spec + "}}}"
}

func deletion(kind, more string) string {
	return "delete: {kind: " + kind + ", name: default/shop, " + more + "}"
}

func (b bug) scenario(t *testing.T) *run.LoadedScenario {
	t.Helper()
	check := b.check
	if !strings.Contains(check, ":") {
		check += ": true"
	}
	text := fmt.Sprintf("apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: bug}\ncontrollers: [{name: operator, type: sites}]\n"+
		"given: {fakes: cluster, %s}\nexpect: [{name: check, %s}]\n%s\ntimeline:\n", b.given, check, b.more)
	for i, e := range b.events {
		if !strings.HasPrefix(e, "at:") {
			e = fmt.Sprintf("at: %ds, %s", 90*i+10, e)
		}
		text += "  - {" + e + "}\n"
	}
	if !strings.Contains(b.more, "until:") {
		text += fmt.Sprintf("until: %ds\n", 90*len(b.events)+60)
	}
	file := filepath.Join(t.TempDir(), "bug.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := simulator()
	if err != nil {
		t.Fatal(err)
	}
	all, err := s.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

func runner(t *testing.T, quirks string) ScenarioRunner {
	return func(s *run.LoadedScenario) *run.Result { return sim.Run(t, s, quirks, sim.Options{Seed: 1}) }
}

func (b bug) export(t *testing.T) (*run.Result, *ExportPlan, error) {
	t.Helper()
	run := runner(t, b.quirks)
	r := run(b.scenario(t))
	p, err := Rehearse(r, run)
	return r, p, err
}

func (b bug) plan(t *testing.T) (*run.Result, *ExportPlan) {
	t.Helper()
	r, p, err := b.export(t)
	if err != nil {
		t.Fatalf("%v\n%+v", err, r.Checks)
	}
	return r, p
}

type planned struct {
	result *run.Result
	plan   *ExportPlan
}

var sharedPlans = map[string]planned{}

// sharedPlan is like plan, but rehearses the bug of each name only once. Tests must not change the results.
func (b bug) sharedPlan(t *testing.T) (*run.Result, *ExportPlan) {
	t.Helper()
	shared, exists := sharedPlans[b.name]
	if !exists {
		shared.result, shared.plan = b.plan(t)
		sharedPlans[b.name] = shared
	}
	return shared.result, shared.plan
}

func golden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s differs; -update rewrites it (-want +got):\n%s", path, diff)
	}
}
