package main

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
)

func TestBadShardsAreRejected(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv(cli.JobIndexVariable, "")
	for line, want := range map[string]string{
		"try --out shards --shard 3/2":                          "--shard: expected i/n",
		"try --out shards --shard job/2":                        "expected a number in JOB_COMPLETION_INDEX",
		"try --out shards --shard 1/2 --for 1m":                 "--for: shards divide a fixed search",
		"try --out shards --shard 1/2 --baseline baseline.yaml": "--baseline: a shard reports no findings",
		"try --shard 1/2":                                       "--shard: expected --out",
		"merge .":                                               "expected the --out of vmreplay try --shard",
	} {
		t.Run(line, func(t *testing.T) { expectRejection(t, strings.Fields(line), want) })
	}
}

func TestBadNewScenariosAreRejected(t *testing.T) {
	t.Chdir(t.TempDir())
	for want, args := range map[string][]string{
		"expected a name of lower-case letters": {"scenario", "My Scenario"},
		`--process: "My Mover": expected`:       {"scenario", "my-other", "--controller", "tree", "--process", "My Mover"},
		"there is no folder":                    {"scenario", "nowhere/x"},
		`did you mean "scenario"`:               {"scenari", "x"},
	} {
		t.Run(want, func(t *testing.T) { expectRejection(t, append([]string{"new"}, args...), want) })
	}
}

func TestEveryCommandReportsAFullStdout(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer full.Close()
	enterIdleTree(t, idleScenario)
	// Measuring the real caches takes seconds.
	t.Setenv("GOCACHE", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for _, line := range []string{
		"run IDLE", "run IDLE --format json", "run IDLE --format junit", "matrix IDLE", "show IDLE --variant none", "validate IDLE",
		"explore IDLE --variant wake --budget 3 --jobs 1", "explain", "explain backoff", "schema", "cache", "version", "--version",
		"completion bash", "", "help", "help all", "help run", "explore --help", "completion --help", "new", "version --help", "__complete run --variant",
	} {
		t.Run(line, func(t *testing.T) {
			var said bytes.Buffer
			code := runCommandLine(&cli.App{T: t, Out: full, Err: &said}, strings.Fields(strings.ReplaceAll(line, "IDLE", idleFile)))
			if code != exitBadInput || !strings.Contains(said.String(), "no space left on device") {
				t.Errorf("want exit code 2 and the error of the write, got %d\n%s", code, &said)
			}
		})
	}
}
