//go:build tools

package suitetest

import "testing"

func TestShardsUnderTheGinkgoCommand(t *testing.T) {
	for flag, simulated := range map[string]string{"--simulate": "8", "--simulate=false": "0"} {
		out, _ := runShards(t, bothPass, func(flags ...string) testRun {
			return vmreplayTest(t, suiteFixture, append(flags, flag, "--", "go", "tool", "ginkgo", "--procs=2", "./testdata/shards", "--", "-test.run=Specs")...)
		})
		vmreplay(t, out, "merge", ".").expect(exitOK, `^2 shards: `+simulated+` passed, 0 failed`)
	}
}
