package main

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
)

// The tests that run a suite are in package suitetest.

func TestTestRejectsBadFlags(t *testing.T) {
	for args, want := range map[string]string{
		"--fakes kubelt": `found "kubelt"`, "--fakes=-kubelet": "such as cluster,-kubelet", "--date May": `--date: expected`, "--seed x": "--seed", "--stuck 0": "at least 1s",
		"--": "expected a command after --", "./... -- make": "found both", "-- no-such-program": "no-such-program",
	} {
		expect(t, append([]string{"test"}, strings.Fields(args)...), exitBadInput, want)
	}
}

func TestSuiteFlagsAreChecked(t *testing.T) {
	for args, want := range map[string]string{
		"--save ./...": "--save: expected a search", "--format json": "add --for or --budget", "--for 0s": "above 0", "--budget -1": "at least 1",
		"--for 1s --shard 3/2": "expected i/n", "--budget 1 --shard 1/2": "each of 2 shards", "--budget 2 --shard 1/2 --update-baseline": "vmreplay merge",
		"--replay x --for 1s": "leave out one", "--replay 00000000": "neither in this module nor in the cache", "--fail-on drift": "controller or any",
		"--for 1s --format csv": "csv", "--baseline missing.yaml": "no such file", "--for 1s --jobs 0": "--jobs",
		"--shard 1/2": "expected --out", "--shard 3/2 --out x": "expected i/n", "--out x": "--out: expected --shard", "--budget 2 --shard 1/2 --out x": "without a search",
		"--shard 1/2 --out x -c": "runs none", "--shard 1/2 --out x --undivided ./typo": "--undivided: expected a folder", "--shard 1/2 --out main.go": "--out: ",
		"--divide .": "--divide: expected --shard", "--shard 1/2 --out x --divide ./typo": "--divide: expected a folder",
		"--replay main.go": "found a path that holds none",
	} {
		if code, _, err := call(t, strings.Fields("test "+args)...); code != 2 || !strings.Contains(err, want) {
			t.Errorf("%s: exit code %d and %q, want 2 and %q", args, code, err, want)
		}
	}
}

func TestTodayStartsAtMidnight(t *testing.T) {
	if today, err := testcmd.ParseDate("today", time.Date(2026, 5, 1, 17, 30, 0, 0, time.UTC)); err != nil || today.Format(time.DateTime) != "2026-05-01 00:00:00" {
		t.Errorf("today starts at %v, %v", today, err)
	}
}
