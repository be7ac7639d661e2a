package main

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// TestWorkerPools drives every worker pool: parallel runs in one process, the worker processes
// of a search with its journal, and the child processes of a source tree. Each must give the
// same report with several jobs as with one. It is most useful with the race detector.
func TestWorkerPools(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: faster tests compare the results of each pool, but not under load")
	}
	t.Setenv("GORACE", "halt_on_error=1") // workers are killed, so a race must end them at once
	vmreplay := func(t *testing.T, want int, args ...string) []byte {
		t.Helper()
		var stdout, stderr bytes.Buffer
		if code := runCommandLine(&cli.App{T: t, Out: &stdout, Err: &stderr}, args); code != want {
			t.Fatalf("%v: expected exit code %d, found %d\n%s%s", args, want, code, &stdout, &stderr)
		}
		return stdout.Bytes()
	}
	sameReport := func(t *testing.T, want int, args ...string) {
		t.Helper()
		one := vmreplay(t, want, append(args, "--format", "json", "--jobs", "1")...)
		three := vmreplay(t, want, append(args, "--format", "json", "--jobs", "3")...)
		if diff := cmp.Diff(string(one), string(three)); diff != "" || !json.Valid(one) {
			t.Errorf("expected the same JSON report (-1 job +3 jobs):\n%s", diff)
		}
	}
	t.Run("runs", func(t *testing.T) {
		sameReport(t, 0, "run", "scenarios/ovn/live-migration.yaml", "scenarios/deckhouse/scheduled-normally.yaml")
	})
	t.Run("search", func(t *testing.T) {
		sameReport(t, 1, "explore", "scenarios/ovn/live-migration.yaml", "--variant", "scheduling-retry", "--budget", "30", "--out", t.TempDir())
	})
	t.Run("source tree", func(t *testing.T) {
		t.Setenv("XDG_CACHE_HOME", t.TempDir())
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("../../../fixtures/examples/operator")); err != nil {
			t.Fatal(err)
		}
		t.Chdir(dir)
		vmreplay(t, 0, "init")
		sameReport(t, 0, "run")
	})
}
