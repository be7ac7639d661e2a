package main

import (
	"strings"
	"testing"
)

func TestTheLastLineIsTheVerdict(t *testing.T) {
	const search = " --variant wake --budget 2 --jobs 1"
	for _, c := range []struct{ scenario, line, want string }{
		{idleScenario, "run IDLE", "vmreplay: passed\n"},
		{idleScenario, "matrix IDLE", "vmreplay: passed\n"},
		{idleScenario, "explore IDLE" + search, "vmreplay: passed\n"},
		{idleScenario, "explore IDLE --shard 1/2" + search, "vmreplay: passed in this shard; vmreplay merge has the verdict of all\n"},
		{idleScenario, "run IDLE --quiet", ""},
		{idleScenario, "validate IDLE", ""},
		{idleScenario, "run --help", ""},
		{idleScenario, "run IDLE --variant absent", ""},
		{failingIdleScenario, "run IDLE", "vmreplay: failed: see above\n"},
		{failingIdleScenario, "run IDLE --quiet", "vmreplay: failed: see above\n"},
		{failingIdleScenario, "run IDLE --format json", ""},
	} {
		t.Run(c.line, func(t *testing.T) {
			enterIdleTree(t, c.scenario)
			_, _, stderr := callCalmly(t, strings.Fields(strings.ReplaceAll(c.line, "IDLE", idleFile))...)
			last := ""
			for line := range strings.Lines(stderr) {
				last = line
			}
			if !strings.HasPrefix(last, "vmreplay: ") {
				last = ""
			}
			if last != c.want {
				t.Errorf("expected the last line %q, found\n%s", c.want, stderr)
			}
		})
	}
}
