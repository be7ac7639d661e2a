package suitetest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The tests of this file compare vmreplay with what go test, the ginkgo command and gotestsum do by themselves.

// copyPackage copies a package of the fixture goroutines into a module.
func copyPackage(t *testing.T, name, module string) {
	t.Helper()
	if err := os.CopyFS(filepath.Join(module, name), os.DirFS(filepath.Join(goroutinesFixture, "testdata", name))); err != nil {
		t.Fatal(err)
	}
}

// behindLink returns the path of a new folder whose parent is a symbolic link.
func behindLink(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	write(t, root, map[string]string{"private/var/folder/.keep": ""})
	if err := os.Symlink("private/var", filepath.Join(root, "var")); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(root, "var/folder")
}

func TestFoldersBehindLinks(t *testing.T) {
	dir := behindLink(t)
	write(t, dir, map[string]string{"go.mod": "module example.com/plain\n\ngo 1.25\n"})
	copyPackage(t, "links", dir)
	goEnv, _ := vmreplayTest(t, dir, "--", "go", "env", "GOCACHE").expect(exitOK)
	variables := []string{"TMPDIR=" + behindLink(t), "HOME=" + behindLink(t), "XDG_CACHE_HOME=", "GOCACHE=" + strings.TrimSpace(goEnv)}
	vmreplayTest(t, dir, "--simulate", "./links").with(variables...).expect(exitOK, `4 passed`)
	for range 2 {
		vmreplayTest(t, dir, "--budget=2", "./links").with(variables...).expect(exitOK, `^done`)
	}
}

func TestTestMainDecidesOnlyByRunningATestAgain(t *testing.T) {
	const retries = "./testdata/retries"
	junit := filepath.Join(t.TempDir(), "junit.xml")
	prebuiltWithoutCluster(t, retries, "--report=junit="+junit).expect(exitOK, `1 passed, 0 failed.* 1 test passed only in a rerun`)
	expectJUnit(t, junit, exitOK)
	prebuiltWithoutCluster(t, retries, "-test.count=2").expect(exitOK, `passed only in a rerun`)
	prebuiltWithoutCluster(t, retries, "-test.count=2").with("MAIN=hides").expect(exitFailed, `1 failed`)
	prebuiltWithoutCluster(t, retries, "-test.cpu=1,1").with("MAIN=hides").expect(exitFailed, `1 failed`)
	prebuiltWithoutCluster(t, retries).with("MAIN=gives up").expect(exitFailed, `ends with exit code 2, although no test has failed`)
	prebuiltWithoutCluster(t, retries, "-unknown").expect(exitBadInput, `rejects its flags`)
}

// prebuiltWithoutCluster is prebuilt for a package of the fixture goroutines.
func prebuiltWithoutCluster(t *testing.T, pkg string, flags ...string) testRun {
	t.Helper()
	source := filepath.Join(goroutinesFixture, pkg)
	if suiteBinaries[source] == "" {
		path := filepath.Join(binariesDir, filepath.Base(pkg)+".test")
		vmreplayTest(t, goroutinesFixture, "--simulate", "-c", "-o", path, pkg).expect(exitOK)
		suiteBinaries[source] = path
	}
	return prebuilt(t, goroutinesFixture, pkg, flags...)
}

func TestASuiteMayMakeLargeFiles(t *testing.T) {
	for range 2 {
		prebuiltWithoutCluster(t, "./testdata/files").expect(exitOK, `2 passed`)
	}
}

func TestTheLimitsOfListeners(t *testing.T) {
	for range 2 {
		_, summary := prebuiltWithoutCluster(t, "./testdata/listeners").
			expect(exitInconclusive, `3 passed, 0 failed`, `TestListenerHasAFile fails .* refused File, because a simulated socket has no descriptor`)
		if strings.Contains(summary, "192.0.2.1") {
			t.Errorf("expected no note about the test that passes, found\n%s", summary)
		}
	}
}

// gotestsum counts each line on the standard error of go test as an error, and then reruns no test.
func TestMessagesBypassTheWrappedCommand(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"plain": "", "simulated": ""})
	write(t, dir, map[string]string{"vmreplay.yaml": "{apiVersion: vmreplay/v1alpha1, kind: Project, simulate: [./simulated]}"})
	vmreplayTest(t, dir, "--", "sh", "-c", "go test -vet=off -coverpkg=./... ./plain ./simulated 2>errors").
		expect(exitOK, `each percentage of -coverpkg counts only`)
	if errors := contentOf(t, filepath.Join(dir, "errors")); errors != "" {
		t.Errorf("expected nothing on the standard error of go test, found\n%s", errors)
	}
}

func TestOnlyAPassLeadsToTheNextSeed(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"draws": `draw(); if _, err := os.Stat("fail"); err == nil { t.Fail() }`})
	write(t, dir, map[string]string{"draws/draw_test.go": "package draws\nimport (\"fmt\"; \"math/rand\")\nfunc draw() { fmt.Println(\"draws\", rand.Int63()) }\n"})
	const script = "go test -c ./draws; ./draws.test; touch fail; ./draws.test; ./draws.test"
	out, _ := vmreplayTest(t, dir, "--simulate", "--", "sh", "-c", script).expect(exitFailed, `attempt 2 has failed: .* pass --seed 2$`)
	drawn := numbersDrawn(out)
	if len(drawn) != 3 || drawn[0] == drawn[1] || drawn[1] != drawn[2] {
		t.Fatalf("expected another number after the pass, and the same after the failure, found %q", drawn)
	}
	vmreplayTest(t, dir, "--seed=2", "--", "sh", "-c", "rm fail; ./draws.test").expect(exitOK, drawn[1])
}

func numbersDrawn(output string) []string {
	return regexp.MustCompile(`draws \d+`).FindAllString(output, -1)
}

func TestUnderTheGinkgoCommand(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum", "testdata/runner/runner_test.go"} {
		write(t, dir, map[string]string{filepath.Base(name): contentOf(t, filepath.Join(suiteFixture, name))})
	}
	ginkgo := func(flags ...string) testRun {
		return vmreplayTest(t, dir, slices.Concat([]string{"--simulate", "--", "go", "tool", "ginkgo", "--no-color", "--procs=2", "--seed=1"}, flags)...)
	}
	out, _ := ginkgo("--repeat=2", "--junit-report=junit.xml").expect(exitOK, `12 passed, 0 failed`, `each time with the next seed`)
	if drawn := slices.Compact(slices.Sorted(slices.Values(numbersDrawn(out)))); len(drawn) != 3 {
		t.Errorf("expected three attempts to draw three numbers, found %q", drawn)
	}
	report := contentOf(t, filepath.Join(dir, "junit.xml"))
	for _, text := range []string{"through log", "through fmt", "last line"} {
		if !strings.Contains(report, text) {
			t.Errorf("the report lacks %q", text)
		}
	}
	ginkgo().with("MISTAKE=crash").expect(exitFailed, `panic: the goroutine crashes`)
	ginkgo("--procs=5").expect(exitOK, `: 4 passed, 0 failed`) // one process gets no spec
}
