package execute

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"slices"
	"strings"
	"syscall"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

const differencesFile = "testdata/go-differences.yaml"

// A goDifference says why some of Go's own tests pass with stock Go, but not with the patched runtime.
type goDifference struct {
	Reason string `json:"reason"`
	// Outside and Inside hold patterns for path.Match, of tests that differ outside and inside the simulation.
	Outside map[stdPackage][]string `json:"outside"`
	Inside  map[stdPackage][]string `json:"inside"`
}

func readGoDifferences(t *testing.T) (all []goDifference) {
	text, err := os.ReadFile(differencesFile)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, &all); err != nil {
		t.Fatalf("%s: %v", differencesFile, err)
	}
	return all
}

func TestGoDifferencesHaveReasons(t *testing.T) {
	packages := patchedPackages(t)
	for i, d := range readGoDifferences(t) {
		named := slices.AppendSeq(slices.Collect(maps.Keys(d.Outside)), maps.Keys(d.Inside))
		if d.Reason == "" || len(named) == 0 {
			t.Errorf("%s: entry %d needs a reason and a test", differencesFile, i+1)
		}
		for _, p := range named {
			if !slices.Contains(packages, p) {
				t.Errorf("%s: entry %d names %s, whose tests do not run", differencesFile, i+1, p)
			}
		}
	}
}

// Go's own tests are the conformance suite of the patched runtime. Each test that passes with stock Go passes in a patched
// binary, outside the simulation and inside it, unless differencesFile has the reason.
func TestGoConformance(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: compiles the standard library for the tests of each patched package")
	}
	// This variable makes Go skip the tests that build programs, which would not have the patches.
	t.Setenv("GO_GCFLAGS", "-dwarf=false")
	// A background job ignores SIGINT, and nohup ignores SIGHUP. Children inherit that, but some of Go's tests expect these
	// signals to end a child. A signal that this process catches has its default action in a child.
	for _, inherited := range []os.Signal{syscall.SIGINT, syscall.SIGHUP} {
		if signal.Ignored(inherited) {
			signal.Notify(make(chan os.Signal, 1), inherited)
		}
	}
	differences := readGoDifferences(t)
	for _, p := range patchedPackages(t) {
		var differOutside, differInside []string
		for _, d := range differences {
			differOutside = append(differOutside, d.Outside[p]...)
			differInside = append(differInside, d.Inside[p]...)
		}
		t.Run(strings.ReplaceAll(string(p), "/", "-"), func(t *testing.T) {
			patched := p.buildPatched(t)
			all := strings.Fields(mustRun(t, patched.command(t, "-test.list=^Test")))
			all = slices.DeleteFunc(all, func(word string) bool { return !strings.HasPrefix(word, "Test") })
			for _, pattern := range slices.Concat(differOutside, differInside) {
				if len(withoutMatches(all, []string{pattern})) == len(all) {
					t.Errorf("%s lists %s, which matches no test: remove it", differencesFile, pattern)
				}
			}
			passedOutside := checkOutside(t, p, patched, withoutMatches(all, differOutside))
			passedInside := checkInside(t, patched, withoutMatches(passedOutside, differInside))
			t.Logf("%s has %d tests: %d pass outside the simulation, and %d inside", p, len(all), len(passedOutside), passedInside)
		})
	}
}

func withoutMatches(tests, patterns []string) []string {
	return slices.DeleteFunc(slices.Clone(tests), func(test string) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			matches, _ := path.Match(pattern, test) // a bad pattern matches no test, which is reported
			return matches
		})
	})
}

func selectTests(tests ...string) []string {
	return []string{"-test.short", "-test.timeout=30m", "-test.run=^(" + strings.Join(tests, "|") + ")$"}
}

// checkOutside returns the tests that pass. Some depend on the machine, so a failure counts only if the test fails again
// alone, and passes with stock Go.
func checkOutside(t *testing.T, p stdPackage, patched stdBinary, tests []string) (passed []string) {
	actions := lastActions(t, patched, tests)
	for _, test := range tests {
		if actions[test] == "skip" {
			continue
		}
		if actions[test] == "pass" {
			passed = append(passed, test)
			continue
		}
		output, err := patched.command(t, selectTests(test)...).CombinedOutput()
		if err == nil {
			passed = append(passed, test)
			continue
		}
		err = p.buildStock(t).command(t, selectTests(test)...).Run()
		if err != nil {
			t.Logf("%s fails with stock Go too", test)
			continue
		}
		t.Errorf("%s %s fails outside the simulation:\n%.2000s", p, test, output)
	}
	return passed
}

// lastActions runs tests outside the simulation, and returns the last action that test2json reports for each.
func lastActions(t *testing.T, b stdBinary, tests []string) map[string]string {
	output, _ := b.command(t, append(selectTests(tests...), "-test.v=test2json")...).CombinedOutput() // the actions have each failure
	convert := exec.Command("go", "tool", "test2json")
	convert.Stdin = bytes.NewReader(output)
	actions := map[string]string{}
	for line := range strings.Lines(mustRun(t, convert)) {
		var event struct{ Action, Test string }
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatal(err)
		}
		actions[event.Test] = event.Action
	}
	return actions
}

// checkInside returns how many tests pass. Each has a run of its own, because a test that gets stuck ends its run.
func checkInside(t *testing.T, patched stdBinary, tests []string) (passed int) {
	for _, test := range tests {
		result, output := patched.simulate(t, selectTests(test)...)
		switch {
		case !result.Passed():
			t.Errorf("%s %s fails inside the simulation:\n%.2000s%.2000s", t.Name(), test, output, result.Detail+result.Stacks)
		case result.Counts.Passed > 0:
			passed++
		}
	}
	return passed
}
