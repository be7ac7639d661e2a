package suitetest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// runShards runs some shards that divide all suites, with their expected exit codes, and returns their folder and the standard output of each.
func runShards(t *testing.T, codes []int, command func(flags ...string) testRun) (out string, outputs []string) {
	t.Helper()
	out = t.TempDir()
	for i, code := range codes {
		shard := fmt.Sprintf("%d/%d", i+1, len(codes))
		stdout, stderr := command("--shard="+shard, "--out="+out, "--divide=./...").expect(code, `^vmreplay: shard `+shard+`: `)
		if strings.Contains(stderr, "never started") {
			t.Errorf("shard %s misses the tests of another:\n%s", shard, stderr)
		}
		outputs = append(outputs, stdout)
	}
	return out, outputs
}

// namesThatRan returns the sorted names from the lines "ran NAME".
func namesThatRan(outputs ...string) string {
	var names []string
	for _, match := range regexp.MustCompile(`(?m)^ran (\w+)$`).FindAllStringSubmatch(strings.Join(outputs, "\n"), -1) {
		names = append(names, match[1])
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

var bothPass = []int{exitOK, exitOK}

// moduleForShards has the simulated package large, and the ordinary packages first and second.
func moduleForShards(t *testing.T) string {
	const header = "package %s\nimport (\"fmt\"; \"os\"; \"testing\")\nfunc ran(t *testing.T, name string) { fmt.Println(\"ran\", name); if os.Getenv(\"FAILS\") == name { t.Error(\"planted\") } }\n"
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"go.mod":           "module example.com/shards\n\ngo 1.25\n",
		"vmreplay.yaml":    "{apiVersion: vmreplay/v1alpha1, kind: Project, simulate: [./large]}",
		"first/x_test.go":  fmt.Sprintf(header, "first") + `func TestFirst(t *testing.T) { ran(t, "first") }`,
		"second/x_test.go": fmt.Sprintf(header, "second") + `func TestSecond(t *testing.T) { ran(t, "second") }`,
		"large/x_test.go": fmt.Sprintf(header, "large") + `
func TestA(t *testing.T) { ran(t, "a") }
func TestB(t *testing.T) { t.Run("one", func(t *testing.T) { ran(t, "b1") }); t.Run("two", func(t *testing.T) { ran(t, "b2") }) }
func FuzzC(f *testing.F) { f.Add(1); f.Fuzz(func(t *testing.T, _ int) { ran(t, "c") }) }
func Example() { fmt.Println("x")
// Output: x
}`,
	})
	return dir
}

func TestShardsRunEachPackageAndTestOnce(t *testing.T) {
	const all = "a b1 b2 c first second"
	dir := moduleForShards(t)
	out, outputs := runShards(t, bothPass, func(flags ...string) testRun { return vmreplayTest(t, dir, append(flags, "-v", "./...")...) })
	if got := namesThatRan(outputs...); got != all {
		t.Errorf("expected the shards to run %s, found %s", all, got)
	}
	for _, output := range outputs {
		own := namesThatRan(output)
		if strings.Contains(own, "first") == strings.Contains(own, "second") || strings.Contains(own, "b1") != strings.Contains(own, "b2") {
			t.Errorf("expected one ordinary package, and no subtest without its sibling, found %s", own)
		}
	}
	junit := filepath.Join(t.TempDir(), "junit.xml")
	vmreplay(t, t.TempDir(), "merge", out, "--report=junit="+junit).expect(exitOK, `^shard 2/2: `, `^2 shards: 5 passed, 0 failed, 0 skipped.*exactly one shard`)
	expectJUnit(t, junit, exitOK)
	vmreplay(t, out, "merge", "1-of-2.tests.json", "--report=junit="+junit).expect(exitBadInput, `none of shard 2`)
	expectJUnit(t, junit, exitBadInput)
	vmreplay(t, out, "merge", ".", "--format=json").expect(exitBadInput, `--format: expected the shards of a search`)
	mixed := t.TempDir()
	write(t, mixed, map[string]string{"1-of-2.tests.json": "", "1-of-2.shard": ""})
	vmreplay(t, mixed, "merge", ".").expect(exitBadInput, `found those of try too`)

	// Another checkout makes the same division, so its shard replaces that of the first.
	failing := 1 + slices.IndexFunc(outputs, func(output string) bool { return strings.Contains(output, "ran b2") })
	again, _ := vmreplayTest(t, moduleForShards(t), fmt.Sprintf("--shard=%d/2", failing), "--out="+out, "--divide=./...", "-v", "./...").with("FAILS=b2").expect(exitFailed)
	if namesThatRan(again) != namesThatRan(outputs[failing-1]) {
		t.Errorf("two runs of a shard differ:\n%s%s", outputs[failing-1], again)
	}
	vmreplay(t, out, "merge", ".").expect(exitBadInput, `found other values of FAILS: `)
	vmreplayTest(t, dir, fmt.Sprintf("--shard=%d/2", 3-failing), "--out="+out, "--divide=./...", "-v", "./...").with("FAILS=b2").expect(exitOK)
	vmreplay(t, out, "merge", ".", "--report=junit="+junit).expect(exitFailed, fmt.Sprintf(`^./large TestB/two: failed \(shard %d/2\)`, failing), `4 passed, 1 failed`)
	if text := contentOf(t, junit); !strings.Contains(text, "planted") {
		t.Errorf("expected the message of the failure in the report, found\n%s", text)
	}
}

// The whole run fails in either mode, and each shard passes in one of them.
func TestMergeRefusesShardsWhoseTestsReadOtherValues(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{
		"a": `if os.Getenv("MODE") == "dummy-a" { t.Fatal("broken in this mode") }; _ = os.Getenv("SCRATCH") + os.Getenv("SHARD")`,
		"b": `if os.Getenv("MODE") == "dummy-b" { t.Fatal("broken in this mode") }; _ = os.Getenv("SCRATCH") + os.Getenv("SHARD")`,
	})
	shard := func(index int, mode string, args ...string) testRun {
		job := []string{"MODE=dummy-" + mode, "SCRATCH=" + t.TempDir(), fmt.Sprint("SHARD=", index), fmt.Sprint("RUNNER=runner-", 7*index)}
		return vmreplayTest(t, dir, append(args, fmt.Sprintf("--shard=%d/2", index), "./a", "./b")...).with(job...)
	}
	const refusal = `found other values of MODE: `
	for _, mode := range []string{"--simulate", "--simulate=false"} {
		out := t.TempDir()
		shard(1, "c", mode, "--out="+out).expect(exitOK)
		shard(2, "c", mode, "--out="+out).expect(exitOK)
		vmreplay(t, out, "merge", ".").expect(exitOK)
		shard(2, "d", mode, "--out="+out).expect(exitOK)
		vmreplay(t, out, "merge", ".").expect(exitBadInput, refusal)
		if text := contentOf(t, filepath.Join(out, "2-of-2.tests.json")); strings.Contains(text, "dummy") {
			t.Errorf("expected no value in the shard's file, found\n%s", text)
		}
	}

	out := t.TempDir()
	for name, run := range map[string]func(...string) testRun{
		"1.json":     func(args ...string) testRun { return shard(1, "c", args...) },
		"2.json":     func(args ...string) testRun { return shard(2, "c", args...) },
		"other.json": func(args ...string) testRun { return shard(2, "d", args...) },
	} {
		report, _ := run("--simulate", "--budget=2", "--format=json").expect(exitOK)
		write(t, out, map[string]string{name: report})
	}
	vmreplay(t, out, "merge", "1.json", "2.json").expect(exitOK)
	vmreplay(t, out, "merge", "1.json", "other.json").expect(exitBadInput, refusal)
}

func TestOnlyMergeJudgesAFilterAndStrict(t *testing.T) {
	dir := moduleForShards(t)
	for args, code := range map[string]int{"--strict -run=TestA ./large": exitOK, "-run=Typo ./large ./first": exitBadInput, "--strict ./first": exitFailed} {
		out, _ := runShards(t, bothPass, func(flags ...string) testRun { return vmreplayTest(t, dir, append(flags, strings.Fields(args)...)...) })
		vmreplay(t, out, "merge", ".").expect(code)
	}
}

// Each shard has a checkout of its own, and only one of them runs the test that writes.
func TestATestThatWritesGoCodeDoesNotSpoilItsShard(t *testing.T) {
	const writes = "package tool\nimport (\"os\"; \"testing\")\nfunc TestOne(*testing.T) { os.WriteFile(\"generated.go\", []byte(\"package tool\"), 0o600) }\n"
	out, _ := runShards(t, bothPass, func(flags ...string) testRun {
		dir := t.TempDir()
		write(t, dir, map[string]string{
			"go.work":           "go 1.25\nuse (\n./first\n./tool\n)\n",
			"first/go.mod":      "module example.com/first\n\ngo 1.25\n",
			"tool/go.mod":       "module example.com/tool\n\ngo 1.25\n",
			"tool/tool_test.go": writes,
		})
		return vmreplayTest(t, filepath.Join(dir, "first"), append(flags, "example.com/tool")...)
	})
	vmreplay(t, out, "merge", ".").expect(exitOK, `^vmreplay: passed\n\z`)
}

func TestShardsOfAWrappedCommand(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"once": failsOnce, "sound": ""})
	// The rerun names other packages than the first command, and must still find its test in the same shard.
	const script = `go test ./once ./sound || go test ./once -run '^TestOne$'; test -e "$MARK" && echo ran once; rm -f "$MARK"`
	out, outputs := runShards(t, []int{exitOK, exitOK, exitOK}, func(flags ...string) testRun {
		return vmreplayTest(t, dir, append(flags, "--", "sh", "-c", script)...).with("MARK=" + filepath.Join(t.TempDir(), "mark"))
	})
	if got := namesThatRan(outputs...); got != "once" {
		t.Errorf("expected one shard to run the package, found %q", got)
	}
	vmreplay(t, out, "merge", ".").expect(exitOK, `passed only in a rerun`, `^shard \d/3: nothing ran in the simulation$`)

	filters := []string{"One", "O"}
	out, _ = runShards(t, bothPass, func(flags ...string) testRun {
		filter := filters[0]
		filters = filters[1:]
		return vmreplayTest(t, dir, append(flags, "--", "sh", "-c", "rm -f c.out; go test ./sound -run $ONLY -coverprofile=c.out && grep mode: c.out")...).with("ONLY=" + filter)
	})
	vmreplay(t, out, "merge", ".").expect(exitBadInput, `expected shard 1/2 to run "go test -run=O for`)
}

func TestShardsReplayASavedFindingOnce(t *testing.T) {
	dir := ordinaryModule(t)
	vmreplayTest(t, dir, "--budget=20", "--save", "./ordinary", "-run=HopesForTheWorker").expect(exitFailed, `1 new finding`)
	for _, mode := range []string{"--simulate", "--suites"} {
		out := t.TempDir()
		for _, shard := range []string{"1/2", "2/2"} {
			_ = vmreplayTest(t, dir, mode, "--divide=./...", "--shard="+shard, "--out="+out, "./ordinary", "-run=HopesForTheWorker|OnlyComputes").Run() // merge has the verdict
		}
		text, _ := vmreplay(t, out, "merge", ".").expect(exitFailed, `the run has failed`)
		if n := strings.Count(text, "(shard "); n != 1 || strings.Contains(text, "expected every test") {
			t.Errorf("%s: expected the objection of one replay, found\n%s", mode, text)
		}
	}
}

func TestShardsDivideSpecs(t *testing.T) {
	const all = "a b c d rare step0 step1 step2"
	withFlags := func(variable string, args ...string) func(...string) testRun {
		return func(flags ...string) testRun {
			return prebuilt(t, suiteFixture, "./testdata/shards", slices.Concat(flags, args)...).with(variable)
		}
	}
	writePrebuilt(t, suiteFixture, "./testdata/shards")
	seed := 0
	out, outputs := runShards(t, []int{exitOK, exitOK, exitOK}, func(flags ...string) testRun {
		seed++ // as the ginkgo command, which takes the seed from the clock
		const script = `cd testdata/shards && exec "$0" -ginkgo.seed=$SEED -ginkgo.randomize-all`
		command := []string{"--", "sh", "-c", script, suiteBinary(t, suiteFixture, "./testdata/shards")}
		return vmreplayTest(t, suiteFixture, append(flags, command...)...).with(fmt.Sprint("SEED=", seed))
	})
	if got := namesThatRan(outputs...); got != all {
		t.Errorf("expected the shards to run %s, found %s", all, got)
	}
	for _, output := range outputs {
		if n := len(strings.Fields(namesThatRan(output))); n < 2 || !strings.Contains(output, "0 Skipped") {
			t.Errorf("expected at least two specs, and none that is skipped, found\n%s", output)
		}
	}
	vmreplay(t, out, "merge", ".").expect(exitOK, `^3 shards: 9 passed, 0 failed, 1 skipped`)

	out, outputs = runShards(t, bothPass, withFlags("A=", "-test.run=Specs", "-ginkgo.label-filter=rare", "-ginkgo.fail-on-empty"))
	vmreplay(t, out, "merge", ".").expect(exitOK, `^2 shards: 1 passed, 0 failed, 8 skipped`)
	if got := namesThatRan(outputs...); got != "rare" {
		t.Errorf("expected the label to select one spec, found %s", got)
	}
	out, _ = runShards(t, bothPass, withFlags("A=", "-ginkgo.focus=typo"))
	vmreplay(t, out, "merge", ".").expect(exitBadInput, `expected -ginkgo.focus=typo to select a test`)

	out, outputs = runShards(t, bothPass, withFlags("HIDDEN_RUNNER=1"))
	vmreplay(t, out, "merge", ".").expect(exitOK, `^2 shards: 9 passed`)
	if !slices.ContainsFunc(outputs, func(output string) bool { return namesThatRan(output) == all }) || namesThatRan(outputs...) != all {
		t.Errorf("expected the shard of an unknown runner to run all specs, found\n%s", outputs)
	}
}

// writePrebuilt builds the binary for prebuilt from a package without envtest.
func writePrebuilt(t *testing.T, dir, pkg string) {
	folder, err := os.MkdirTemp(binariesDir, "suite")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(folder, filepath.Base(pkg)+".test")
	vmreplayTest(t, dir, "--simulate", "-c", "-o", path, pkg).expect(exitOK)
	suiteBinaries[filepath.Join(dir, pkg)] = path
}
