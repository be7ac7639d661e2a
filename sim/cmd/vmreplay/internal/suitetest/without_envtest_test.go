package suitetest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// ordinaryModule returns a new module that has the fixture's package ordinary.
func ordinaryModule(t *testing.T) string {
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"go.mod":                    "module example.com/plain\n\ngo 1.25\n",
		"ordinary/ordinary_test.go": contentOf(t, filepath.Join(checkout, "fixtures/examples/goroutines/testdata/ordinary/ordinary_test.go")),
	})
	return dir
}

// fileWithOneTest returns a test file whose test has a body, which must use package time.
func fileWithOneTest(clause, body string) string {
	return "package " + clause + "\nimport (\"testing\"; \"time\")\nfunc TestOne(t *testing.T) { " + body + " }\n"
}

func expectNoWordOfClusters(t *testing.T, output string) {
	t.Helper()
	if word := regexp.MustCompile(`envtest|Kubernetes|controller|timing|capabilit|patch `).FindString(output); word != "" {
		t.Errorf("a binary without a cluster gets the word %q in\n%s", word, output)
	}
}

func TestSimulateAnyKindOfPackage(t *testing.T) {
	const sleeps = "time.Sleep(time.Minute)"
	dir := ordinaryModule(t)
	write(t, dir, map[string]string{
		"program/main.go":      "package main\nfunc main() { println() }\n",
		"program/main_test.go": fileWithOneTest("main", "main(); "+sleeps),
		"external/x_test.go":   fileWithOneTest("external_test", sleeps+"; t.Fail()"),
	})
	_, summary := vmreplayTest(t, dir, "--simulate", "-cover", "./program", "./external").expect(exitFailed, `coverage: 100`, `2 suites in 2m0s .*: 1 passed, 1 failed`, `pass .* --simulate$`)
	expectNoWordOfClusters(t, summary)
	vmreplayTest(t, dir, "--simulate", "external/x_test.go").expect(exitFailed, `1 suite in 1m0s`)

	vmreplayTest(t, dir, "--suites", "./...").expect(exitOK, `--simulate, or the key`, `nothing ran in the simulation`)
	write(t, dir, map[string]string{"vmreplay.yaml": "{apiVersion: vmreplay/v1alpha1, kind: Project, simulate: [./program/...]}"})
	vmreplayTest(t, dir, "--suites", "--", "sh", "-c", "go test ./...").expect(exitOK, `1 passed.* left out 2 packages`)
}

func TestSimulateThePatchedLibraryItself(t *testing.T) {
	const queue = "util/workqueue/rate_limiting_queue.go"
	stub := contentOf(t, filepath.Join(checkout, "sim/cmd/vmreplay/internal/suitetest/testdata/stubbed/stubs/client-go", queue))
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"go.mod": "module k8s.io/client-go\n\ngo 1.25\n",
		queue:    stub,
		// The stub's queue is nil, and a wrapper is not.
		"util/workqueue/own_test.go": fileWithOneTest("workqueue", "if NewRateLimitingQueueWithConfig(nil, RateLimitingQueueConfig{}) != nil { t.Fatal(time.Now()) }"),
		"tools/cache/other_test.go": fileWithOneTest(`cache; import . "k8s.io/client-go/util/workqueue"`,
			"if NewRateLimitingQueueWithConfig(nil, RateLimitingQueueConfig{}) == nil { t.Fatal(time.Now()) }"),
	})
	vmreplayTest(t, dir, "--simulate", "./...").expect(exitOK, `2 passed`)

	write(t, dir, map[string]string{queue: "package workqueue\n", "util/workqueue/own_test.go": fileWithOneTest("workqueue", "time.Sleep(1)")})
	_, summary := vmreplayTest(t, dir, "--simulate", "./util/...").expect(exitOK, `1 passed`)
	expectNoWordOfClusters(t, summary)
}

func TestSearchAndReplayAnOrdinaryPackage(t *testing.T) {
	dir := ordinaryModule(t)
	write(t, dir, map[string]string{"test/e2e/e2e_test.go": fileWithOneTest("e2e", "t.Fatal(time.Now())")})
	vmreplayTest(t, dir, "--budget=2", "--", "sh", "-c", "go test ./... -run=OnlyComputes").
		expect(exitOK, `^not tried +1 test with nothing to vary`, `^done +nothing to vary`, `1\s+package\s+of\s+ordinary`)
	vmreplayTest(t, dir, "--budget=2", "./test/e2e").expect(exitBadInput, `e2e needs --simulate`)

	reproduce := vmreplay(t, dir, "reproduce", "-", "--date=2026-05-01", "--budget=20", "--save")
	reproduce.Stdin = strings.NewReader("--- FAIL: TestOne (0.00s)\n--- FAIL: TestHopesForTheWorker (0.01s)\n")
	text, _ := reproduce.expect(exitFailed, `^result +reproduced in`)
	expectNoWordOfClusters(t, text)
	id := regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(text)[1]

	vmreplayTest(t, dir, "-vet=off", "./ordinary").expect(exitFailed, `^ok `, `1 package of ordinary tests`, `1 finding failed again`)
	vmreplayTest(t, dir, "--suites", "./ordinary", "-run=OnlyComputes").expect(exitOK, `the filters leave out 1 saved finding`)
	vmreplayTest(t, dir, "--replay", id).expect(exitFailed, `--- FAIL: TestHopesForTheWorker`)
}

func TestASavedDataRaceGetsItsOwnBuild(t *testing.T) {
	dir := ordinaryModule(t)
	vmreplayTest(t, dir, "--budget=2", "--save", "-race", "./ordinary", "-run=WithoutALock").with("CGO_ENABLED=1").expect(exitFailed, `1 new finding`)
	for _, flag := range []string{"--simulate", "--suites"} {
		vmreplayTest(t, dir, flag, "./ordinary").with("CGO_ENABLED=1").expect(exitFailed, `data race`, `1 finding failed again`)
	}
	vmreplayTest(t, dir, "--suites", "./ordinary").with("CGO_ENABLED=0").expect(exitInconclusive, `-race requires cgo`, `1 saved finding could not be replayed`)
	_, message := vmreplayTest(t, dir, "--simulate", "-race", "./ordinary").with("CGO_ENABLED=0").expect(exitBadInput, `-race requires cgo`)
	expectNoWordOfClusters(t, message)
}

func TestSearchFindsTheGapOfAFakeClient(t *testing.T) {
	search := func() string {
		text, _ := vmreplayTest(t, suiteFixture, "--budget=60", "./testdata/fakeclient").expect(exitFailed, `the informer has missed the pod`, `new finding`)
		return text
	}
	first := search()
	second := search()
	if first != second {
		t.Errorf("two searches differ:%s%s", first, second)
	}
}
