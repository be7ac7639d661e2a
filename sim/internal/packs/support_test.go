package packs_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// compileScenario compiles a scenario from a standard header and the body that a test provides.
func compileScenario(t *testing.T, body string) *run.LoadedScenario {
	t.Helper()
	scenario, err := packs.Simulator().Compile(parseScenario(t, body))
	if err != nil {
		t.Fatal(err)
	}
	return scenario
}

func parseScenario(t *testing.T, body string) *scenario.Scenario {
	t.Helper()
	text := `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: test, control: true}
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
` + body
	fsys := fstest.MapFS{"test.yaml": &fstest.MapFile{Data: []byte(text)}}
	s, err := scenario.Load(fsys, "test.yaml", fixtures.FS, packs.Simulator().Catalog())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// runProgram runs a scenario with program in place of the controller.
func runProgram(t *testing.T, scenario *run.LoadedScenario, program agent.Program) *sim.Result {
	t.Helper()
	subject := sim.Subject{Type: "kube-ovn", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
		return program(ctx, env)
	}}
	return sim.Judge(t, scenario, "none", sim.Options{Subjects: []sim.Subject{subject}, Stuck: time.Second})
}

// checkResult returns the result of the named check, and fails the test if there is none.
func checkResult(t *testing.T, r *sim.Result, name string) check.Result {
	t.Helper()
	i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("no result of check %s in %s", name, summary(r))
	}
	return r.Checks[i]
}

func wantLines(t *testing.T, text string, lines ...string) {
	t.Helper()
	for _, l := range lines {
		if !strings.Contains(text, l) {
			t.Errorf("%q is not in\n%s", l, text)
		}
	}
}

func summary(r *sim.Result) string {
	s := fmt.Sprintf("%s under %s: %s %s", r.Scenario.Metadata.Name, r.Variant, r.Status, r.Detail)
	for _, c := range r.Checks {
		s += fmt.Sprintf("\n%s ok=%v %s", c.Name, c.OK, c.Message)
	}
	return s
}
