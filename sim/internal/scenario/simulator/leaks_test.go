package simulator_test

import (
	"context"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A goroutine that outlives its process fails the run, unless the scenario has the line that the
// message suggests.
func TestAllowedLeaks(t *testing.T) {
	leaky := run.RunnableController{Type: "leaky", Variants: []string{"none"}, Run: func(ctx context.Context, _ *agent.Env, _ string) error {
		go func() { select {} }()
		<-ctx.Done()
		return nil
	}}
	m, err := sim.New(sim.Pack{Name: "leaky", Controllers: []run.RunnableController{leaky}})
	if err != nil {
		t.Fatal(err)
	}
	play := func(given string) *run.Result {
		text := "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: leaks}\ncontrollers: [{name: leaky, type: leaky}]\n" + given + "until: 1s\n"
		scenarios, err := m.Load(filepath.Join(testfiles.New(t, map[string]string{"leaks.yaml": text}), "leaks.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		return sim.Run(t, scenarios[0], "none", sim.Options{Seed: 1})
	}
	message := messageOf(play(""), check.NoLeak)
	line := regexp.MustCompile(`allowedLeaks: \[.*\]`).FindString(message)
	if !strings.Contains(line, "TestAllowedLeaks") {
		t.Fatalf("want the line that allows the leak, got %q", message)
	}
	if r := play("given: {" + line + "}\n"); r.Red() {
		t.Errorf("with %s: %+v", line, r.Checks)
	}
	if r := play("given: {allowedLeaks: [other]}\n"); !r.Red() {
		t.Error("a leak passed although allowedLeaks does not name it")
	}
}
