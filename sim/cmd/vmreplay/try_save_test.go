package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The finding goes where init will look for it, and the generated scenarios stay out of the repository.
func TestTrySavesOnlyItsFindings(t *testing.T) {
	r := newRepository(t, "stale").withoutEdits().withSwitchesOff()
	t.Chdir(r.dir)
	const flags = "--budget 16 --scenario widget-created --save"
	for range 2 { // the second search must not take the saved files for the operator's
		r.try(flags, exitFailed, "1 new finding", "vmreplay run vmreplay/found")
	}
	saved, _ := filepath.Glob("vmreplay/found/*.yaml")
	if folders, _ := filepath.Glob("vmreplay/*"); len(saved) != 1 || len(folders) != 1 {
		t.Fatalf("expected only one finding in vmreplay/found, found %q in %q", saved, folders)
	}
	expect(t, strings.Fields("run vmreplay/found --trees vmreplay/found/_operator/trees.yaml"), exitFailed, "1 run: 0 as expected")
	expect(t, []string{"run"}, exitFailed, "1 run: 0 as expected")
	r.try("--budget 1", exitFailed, "this is a saved finding") // a budget of 1 searches nothing
	r.commitAll()
	expect(t, strings.Fields("diff HEAD"), exitFailed, "passes on neither revision")
	const trees = "vmreplay/found/_operator/trees.yaml"
	if err := os.Mkdir("other", 0o700); err != nil {
		t.Fatal(err)
	}
	r.replace(trees, "./cmd", "./other")
	r.try("--budget 1", exitOK)
	r.replace(trees, "./other", "./cmd")
	expect(t, strings.Fields("run --label tour --quiet"), exitOK)
	r.guard("mine", `configmaps().exists(c, c.metadata.name.startsWith("example-"))`)
	expect(t, []string{"run"}, exitFailed, "2 runs: 1 as expected")
	if err := os.RemoveAll("vmreplay/scenarios"); err != nil {
		t.Fatal(err)
	}

	expect(t, []string{"init"}, exitOK)
	if err := os.RemoveAll("vmreplay/found"); err != nil {
		t.Fatal(err)
	}
	r.try(flags, exitFailed, "vmreplay run vmreplay/found\n")
	expect(t, []string{"run"}, exitFailed, "1 unexpected")
}
