package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A search of one scenario does not treat the saved files of the others as outdated.
func TestTrySearchesOnlyTheNamedScenarios(t *testing.T) {
	r, kept := newPlainRepository(t, ""), t.TempDir()
	r.try("--budget 1 --scenario widget-deleted --keep "+kept, exitOK, "searched   widget-deleted:")

	out := expect(t, []string{"try", r.dir, "--jobs", "1", "--budget", "1", "--scenario", "widget-restarted", "--keep", kept}, exitOK,
		"searched   widget-restarted:", "nothing was found, but only the scenarios of --scenario were searched")
	if strings.Count(out, "searched   ") != 1 || strings.Contains(out, "fields changed") {
		t.Errorf("expected no other scenario and no history, found\n%s", out)
	}
	if _, err := os.Stat(filepath.Join(kept, "scenarios/widget-deleted.yaml")); err != nil {
		t.Error(err)
	}
	r.try("--scenario widget-delted", exitBadInput, `--scenario: unknown scenario "widget-delted" (did you mean "widget-deleted"?)`)
	expect(t, []string{"try", r.dir, "--scenario="}, exitBadInput, "--scenario: expected a name, found none")
	expect(t, []string{"try", r.dir, "--scenario=widget-deleted", "--shard=1/2"}, exitBadInput, "leave out either this flag or --shard")
}
