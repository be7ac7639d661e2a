package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// Every report format agrees with the exit code, and shows what the baseline says.
func TestBaselineInReports(t *testing.T) {
	const scenario = "target-pod-not-created" // it fails without any fault
	dir := t.TempDir()
	args := []string{"explore", "scenarios/ovn/" + scenario + ".yaml", "--variant=none", "--budget=1", "--format=json"}
	_, out, _ := call(t, args...)
	found, err := finding.ReadReports([]byte(out))
	if err != nil {
		t.Fatal(err)
	}
	red := map[string]string{"html": "1 new finding", "junit": "<failure", "markdown": "1 unexpected", "github": "::error", "json": `"unexpected"`}
	for form := range red {
		args = append(args, "--report", form+"="+filepath.Join(dir, form))
	}
	for want, c := range map[int]struct{ under, says string }{exitOK: {scenario, "known: harmless (ann)"}, exitFailed: {"old", "only for the scenario old"}} {
		known := filepath.Join(dir, "known.yaml")
		os.WriteFile(known, fmt.Appendf(nil, `{apiVersion: vmreplay/v1alpha1, kind: Baseline, causes: [
  {id: %q, scenario: %s, reason: harmless, owner: ann}, {id: 0badc0de, scenario: %s, budget: 1, reason: slow, owner: bob}]}`, found[0].Findings[0].ID, c.under, scenario), 0o600)
		if code, _, err := call(t, append(args, "--baseline", known)...); code != want {
			t.Fatalf("exit code %d, want %d: %s", code, want, err)
		}
		for form, sign := range red {
			data, _ := os.ReadFile(filepath.Join(dir, form))
			text := strings.ReplaceAll(string(data), `\`, "")
			before, _, gone := strings.Cut(text, "gone: 0badc0de, slow (bob)")
			isNew, first := want == exitFailed, "new: "
			if form == "html" {
				first = sign
			}
			if !gone || !strings.Contains(text, c.says) || strings.Contains(text, sign) != isNew || strings.Contains(before, first) != isNew {
				t.Errorf("%s: want %q, what is gone, and first something new: %v\n%.3000s", form, c.says, isNew, text)
			}
		}
	}
}

// The journal of a finished search stays until all scenarios are finished.
func TestJournalsOfSeveralScenarios(t *testing.T) {
	dir := t.TempDir()
	args := []string{"explore", "scenarios/ovn/live-migration.yaml", "scenarios/ovn/same-node.yaml", "--variant=wake", "--budget=2", "--jobs=1", "--resume", "--out", dir}
	first, obstacle := filepath.Join(dir, ".live-migration-wake.journal"), filepath.Join(dir, ".same-node-wake.journal")
	os.Mkdir(obstacle, 0o700)
	for _, want := range []int{exitBadInput, exitOK} {
		code, _, said := call(t, args...)
		if _, err := os.Stat(first); code != want || (err == nil) != (want == exitBadInput) {
			t.Fatalf("exit code %d, want %d; the first journal: %v\n%s", code, want, err, said)
		}
		os.Remove(obstacle)
	}
}

// A write that breaks a check is one cause, whether a late event or a crash led to it.
func TestOneWriteIsOneCause(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestOneRaceFourChecks covers a smaller controller")
	}
	_, out, err := call(t, "explore", "scenarios/ovn/two-migrations.yaml", "--variant=both", "--budget=44", "--depth=1", "--jobs=1", "--verbose")
	if strings.Count(out, ", check options-hold\n") != 1 {
		t.Errorf("want one cause for options-hold:\n%s%s", out, err)
	}
}
