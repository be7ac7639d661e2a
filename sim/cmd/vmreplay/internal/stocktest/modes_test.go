package stocktest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A mode is one way to run the tests of a module with vmreplay.
type mode struct {
	name  string
	flags commandLine
	// commands returns the commands for some arguments of go test. The last one has the verdict, and takes the flag report.
	commands func(args []string, report string) [][]string
	// divides reports that the mode has shards.
	divides bool
	// earlier holds the entries of the log whose results the cache may still have.
	earlier []string
}

func vmreplayTest(args ...string) []string {
	return append([]string{binary, "test", "--simulate", "--date=2026-05-01"}, args...)
}

func (m *module) plainMode() mode {
	return mode{
		name:  "plain",
		flags: drawFlags(m.dice, cacheableFlags, true),
		commands: func(args []string, report string) [][]string {
			return [][]string{append(vmreplayTest(report), args...)}
		},
	}
}

func (m *module) anyFlags() commandLine {
	extra := flagsWithoutGinkgo
	if m.hasGinkgo {
		extra = ginkgoFlags
	}
	return drawFlags(m.dice, slices.Concat(cacheableFlags, otherFlags, extra), false)
}

func (m *module) shardedMode() mode {
	count := 2 + m.IntN(2)
	out := filepath.Join(m.scratch, "shards")
	return mode{
		name:    "shards",
		flags:   m.anyFlags(),
		divides: true,
		commands: func(args []string, report string) (commands [][]string) {
			os.RemoveAll(out)
			for i := range count {
				commands = append(commands, append(vmreplayTest(fmt.Sprintf("--shard=%d/%d", i+1, count), "--out="+out, "--divide=./..."), args...))
			}
			return append(commands, []string{binary, "merge", report, out})
		},
	}
}

func (m *module) pipedMode() mode {
	flags := m.anyFlags()
	listing := listingFlags[0]
	if m.hasGinkgo {
		listing = pick(m.dice, listingFlags...)
	}
	if m.oneIn(6) {
		flags.add(m.dice, listing, false)
	}
	script := `go test "$@" ` + pick(m.dice, "| tee /dev/null", "2>&1 | cat", "|| true")
	return mode{
		name:  "pipe",
		flags: flags,
		commands: func(args []string, report string) [][]string {
			return [][]string{append(vmreplayTest(report, "--", "sh", "-c", script, "sh"), args...)}
		},
	}
}

// compareInAllModes is the whole test of one module.
func (m *module) compareInAllModes() {
	plain := m.plainMode()
	first := m.compare(plain)

	var unchanged []*testPackage
	for _, p := range m.packages {
		if m.oneIn(2) {
			p.setBroken(m.t, !p.isBroken)
		} else if slices.Contains(first.passing, p) && !p.usesMachine {
			unchanged = append(unchanged, p)
		}
	}
	cached := plain
	cached.name = "cache"
	cached.earlier = first.logged
	second := m.compare(cached)
	if len(unchanged) > 0 && !strings.Contains(second.stdout, "(cached)") {
		m.t.Errorf("expected the cache to answer for %s, which has not changed, found\n%s", unchanged[0].name, second.transcript)
	}

	m.compare(m.shardedMode())
	m.compare(m.pipedMode())
}
