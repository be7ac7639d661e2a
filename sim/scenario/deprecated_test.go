package scenario_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/scenario"
)

// The tests in this file use only the API and the names that release 464d807 documented.

func load(t *testing.T, name string) *sim.Story {
	t.Helper()
	dir := os.DirFS("../../fixtures/releases/464d807/scenarios")
	s, err := scenario.Load(dir, name, fixtures.FS, sim.Catalog(), sim.Conditions()) //nolint:staticcheck // under test
	if err != nil {
		t.Fatal(err)
	}
	story, err := sim.Compile(s) //nolint:staticcheck // under test
	if err != nil {
		t.Fatal(err)
	}
	return story
}

func TestLoadCompileRun(t *testing.T) {
	for _, name := range []string{"vmim/target-pod-not-created.yaml", "kvvm/case-01-vm-node-selector.yaml"} {
		story := load(t, name)
		red := 0
		for _, variant := range story.Variants() {
			// Judge runs a failure twice and compares the traces.
			r := sim.Judge(t, story, variant, sim.Options{Seed: 1})
			if r.Status != sim.Judged || r.Surprise() != "" {
				t.Errorf("%s, variant %s: %s %s", name, variant, r.Status, r.Surprise())
			}
			if r.Red() {
				red++
			}
		}
		if red == 0 {
			t.Errorf("%s: no variant failed", name)
		}
	}
}

func TestOwnSubjectUnderAnOldType(t *testing.T) {
	subjects := sim.Subjects() //nolint:staticcheck // under test
	i := slices.IndexFunc(subjects, func(s sim.Subject) bool { return s.Type == "vmim" })
	if i < 0 {
		t.Fatal("no subject has the type vmim")
	}
	fixed := sim.Subject{Type: "vmim", Variants: []string{"none"}, Run: func(ctx context.Context, env *lockstep.Env, _ string) error {
		return subjects[i].Run(ctx, env, "wake")
	}}
	story := load(t, "vmim/target-pod-not-created.yaml")
	if !sim.Run(t, story, "none", sim.Options{Seed: 1}).Red() {
		t.Error("the built-in controller passed, want a failure")
	}
	if r := sim.Run(t, story, "none", sim.Options{Seed: 1, Subjects: []sim.Subject{fixed}}); r.Red() {
		t.Errorf("the replacement failed %v", r.Failed())
	}
}

func TestOpenPathsAndLoadTree(t *testing.T) {
	cat, env := sim.Catalog(), sim.Conditions() //nolint:staticcheck // under test
	sources, err := scenario.OpenPaths([]string{"scenarios/vmim/same-node.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	all, err := scenario.LoadAll(sources, cat, env)
	if err != nil || len(all) != 1 || all[0].Metadata.Name != "same-node" {
		t.Errorf("got %v, %v, want the scenario same-node", all, err)
	}
	_, err = scenario.LoadTree(fstest.MapFS{"a/b.yaml": {Data: []byte("kind: Pod")}}, ".", nil, cat, env)
	if problems, _ := errors.AsType[scenario.Errors](err); len(problems) == 0 || problems[0].Pos.File != "a/b.yaml" {
		t.Errorf("got %v, want errors in a/b.yaml", err)
	}
}
