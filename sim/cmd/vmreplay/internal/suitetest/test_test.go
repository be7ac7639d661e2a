package suitetest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

const suiteFixture, troubles = "../../../../../fixtures/examples/suite", "./testdata/troubles"

// troubleLine returns "file:line" for the line of a file in troubles that ends with a comment.
func troubleLine(t *testing.T, file, comment string) string {
	before, _, found := strings.Cut(contentOf(t, filepath.Join(suiteFixture, troubles, file)), "// "+comment+"\n")
	if !found {
		t.Fatalf("%s has no comment %q", file, comment)
	}
	return fmt.Sprintf(`%s:%d\b`, file, strings.Count(before, "\n")+1)
}

func contentOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// suiteFiles returns the names and contents of the fixture's files.
func suiteFiles(t *testing.T) (all string) {
	filepath.WalkDir(suiteFixture, func(path string, d fs.DirEntry, _ error) error {
		if !d.IsDir() {
			all += path + contentOf(t, path)
		}
		return nil
	})
	return all
}

// Package features has a test for each part of envtest's interface. make conformance runs the same tests on real envtest.
func TestTestStandsInForGoTest(t *testing.T) {
	before, profile := suiteFiles(t), filepath.Join(t.TempDir(), "cover.out")
	out, _ := vmreplayTest(t, suiteFixture, "-json", "./...", "-coverprofile", profile).expect(exitOK,
		`2 suites in .*: 21 passed, 0 failed, 0 skipped; build tags hide tests of 1 suite; 1 package of ordinary tests$`, `./features: this run may not repeat, .*: cat, features.test$`)
	var passed []string
	for line := range strings.Lines(out) {
		var event struct{ Action, Test string }
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatalf("standard output has a line that is not JSON: %s", line)
		} else if event.Action == "pass" {
			passed = append(passed, event.Test)
		}
	}
	for _, name := range []string{"TestLeft", "TestController", "TestEachEnvironmentHasItsOwnObjects/west"} {
		if !slices.Contains(passed, name) {
			t.Errorf("no event says that %s has passed: %q", name, passed)
		}
	}
	if text := contentOf(t, profile); strings.Count(text, "mode:") != 1 || !regexp.MustCompile(`^mode: set\n.*lifetime.go.* 1\n(.*\n)*.*controller.go.* 1\n`).MatchString(text) {
		t.Errorf("want one profile of the ordinary tests and the suites, got\n%s", text)
	}
	vmreplayTest(t, suiteFixture, "--", "go", "tool", "cover", "-func", profile).expect(exitOK, `Reconcile`)
	if suiteFiles(t) != before {
		t.Error("the command has changed the repository")
	}
}

func TestTestRepeatsWithTheSeed(t *testing.T) {
	run := func(seed string) (summary, report string) {
		file := filepath.Join(t.TempDir(), "junit.xml")
		_, summary = vmreplayTest(t, suiteFixture, "--seed", seed, "-v", "./controller", "-ginkgo.junit-report", file, "-ginkgo.label-filter=!slow").
			expect(exitOK, `^--- PASS: TestController`, `4 passed, 0 failed, 1 skipped`, `Random Seed: \S*`+seed)
		return regexp.MustCompile(`trace \w+`).FindString(summary), strings.Join(regexp.MustCompile(`<testcase .*>`).FindAllString(contentOf(t, file), -1), "\n")
	}
	trace, report := run("7")
	if again, reportAgain := run("7"); again != trace || reportAgain != report || report == "" {
		t.Errorf("two runs of one seed differ: %s and %s\n%s\n%s", trace, again, report, reportAgain)
	}
	if other, _ := run("8"); other == trace {
		t.Errorf("two seeds give %s", trace)
	}
}

func TestTestUnderOtherCommands(t *testing.T) {
	vmreplayTest(t, suiteFixture, "--", "sh", "-c", "go test "+troubles+" -run Certificate | cat; go test "+troubles+" -run Goroutine").
		expect(exitFailed, `1 passed, 1 failed`, `although the command ended with exit code 0`)
	again := "go test " + troubles + " -run AtFirst" // as gotestsum --rerun-fails does
	vmreplayTest(t, suiteFixture, "--", "sh", "-c", again+" || "+again).with("REPORT_FILE="+filepath.Join(t.TempDir(), "report")).
		expect(exitOK, `1 passed, 0 failed.* 1 test passed only in a rerun`)

	// The go command changes the PATH of the programs that it starts. ginkgo leaves its binary in the package for a while.
	dir := t.TempDir()
	os.CopyFS(dir, os.DirFS(suiteFixture))
	var summaries []string
	for _, verb := range []string{"tool", "run"} {
		_, summary := vmreplayTest(t, dir, "--", "go", verb, "github.com/onsi/ginkgo/v2/ginkgo", "--procs=2", "--seed=3", "--no-color", "./controller").
			expect(exitOK, `across 2 processes`, `Ran 5 of 5 Specs`, `5 passed, 0 failed`)
		summaries = append(summaries, regexp.MustCompile(`trace \w+`).FindString(summary))
	}
	if summaries[0] != summaries[1] {
		t.Errorf("two parallel runs differ: %q", summaries)
	}

	// Only the first process gets a client here.
	setUp := contentOf(t, filepath.Join(dir, "controller/suite_test.go"))
	write(t, dir, map[string]string{"controller/suite_test.go": strings.NewReplacer("= BeforeSuite(", "= SynchronizedBeforeSuite(", "\n})\n", "\n}, func() {})\n").Replace(setUp)})
	// The ginkgo command would subtract the real time of the build from a --timeout of its own.
	vmreplayTest(t, dir, "--", "go", "tool", "ginkgo", "--procs=2", "--no-color", "./controller", "--", "-ginkgo.timeout=50s").
		expect(exitOK, `Ran 5 of 5 Specs`, `one process ran all specs`)

	vmreplayTest(t, suiteFixture, "--", "true").expect(exitInconclusive, `expected the command to run go test`)
	if _, summary := vmreplayTest(t, suiteFixture, "--", "go", "list", "./api").expect(exitOK, `^example.com/suite/api$`); summary != "" {
		t.Errorf("an editor's go list prints %q", summary)
	}
}

func TestTestSeesEditsInAWorkspace(t *testing.T) {
	dir := t.TempDir()
	os.CopyFS(filepath.Join(dir, "suite"), os.DirFS(suiteFixture))
	write(t, dir, map[string]string{"go.work": "go 1.25.0\n\nuse ./suite\n"})
	for body, code := range map[string]int{`t.Log(admin.Scheme())`: exitOK, `t.Fail()`: exitFailed, `t.Missing()`: exitBadInput} {
		write(t, dir, map[string]string{"suite/features/new_test.go": "package features\n\nimport \"testing\"\n\nfunc TestNew(t *testing.T) { " + body + " }\n"})
		want := map[int]string{exitOK: `1 passed`, exitFailed: `1 failed`, exitBadInput: `new_test.go:5:32: t.Missing undefined`}[code]
		vmreplayTest(t, dir, "./suite/features", "-run=TestNew").with("GOWORK=").expect(code, want)
	}
}

func TestTestWithAVendorFolder(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: a vendor folder compiles client-go again")
	}
	dir := t.TempDir()
	os.CopyFS(dir, os.DirFS(suiteFixture))
	vmreplayTest(t, dir, "--", "sh", "-c", "go mod vendor && go test ./controller").expect(exitOK, `5 passed`)
}

// kubeconfigClient is a test that calls the server of its kubeconfig, and then one that it must reach.
const kubeconfigClient = `package p

import (
	"net/http"
	"os"
	"regexp"
	"testing"
)

func TestClient(t *testing.T) {
	config, _ := os.ReadFile(os.Getenv("KUBECONFIG"))
	http.Get(regexp.MustCompile("https?://[0-9.:]+").FindString(string(config)))
	if _, err := http.Get(os.Getenv("OTHER_SERVER")); err != nil || os.Getenv("KUBERNETES_SERVICE_HOST") != "" {
		t.Fatal(err)
	}
}
`

func TestTestLeavesTheUsersClusterAlone(t *testing.T) {
	var requests atomic.Int32
	cluster := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	other := httptest.NewServer(http.NotFoundHandler())
	defer cluster.Close()
	defer other.Close()
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"kubeconfig": "{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: '" + cluster.URL + "'}}]}",
		"go.mod":     "module operator.example\n\ngo 1.25\n\nrequire sigs.k8s.io/controller-runtime v0.1.0\n\nreplace sigs.k8s.io/controller-runtime => ./stub\n",
		"p_test.go":  kubeconfigClient,
		// A suite that is sent to real envtest has the network too.
		"vmreplay.yaml":         "{apiVersion: vmreplay/v1alpha1, kind: Project, realEnvtest: [./real/...]}",
		"real/suite/p_test.go":  strings.Replace(kubeconfigClient, `"os"`, `"os"; _ "sigs.k8s.io/controller-runtime/pkg/envtest"`, 1),
		"stub/go.mod":           "module sigs.k8s.io/controller-runtime\n",
		"stub/pkg/envtest/e.go": "package envtest\n",
	})
	env := []string{"KUBECONFIG=" + filepath.Join(dir, "kubeconfig"), "USERS_CLUSTER=" + cluster.URL, "OTHER_SERVER=" + other.URL, "KUBERNETES_SERVICE_HOST=127.0.0.1"}
	// The test passes if it cannot reach the user's cluster. That cluster listens, so go test would reach it, and there is no verdict.
	vmreplayTest(t, suiteFixture, troubles, "-run=ExistingCluster").with(env...).expect(exitInconclusive,
		`^ok `, `passes .* refused to reach .*`+cluster.Listener.Addr().String(), `asks for an existing cluster and gets a simulated one`)
	vmreplayTest(t, dir, "-vet=off", "./...").with(env...).expect(exitOK, `1 package of ordinary tests; on real envtest, as vmreplay.yaml says: operator.example/real/suite$`)
	vmreplayTest(t, dir, "--", "go", "test", "-vet=off").with(env...).expect(exitOK, `^PASS`)
	os.Remove(filepath.Join(dir, "vmreplay.yaml"))
	vmreplayTest(t, dir, "./real/suite").with(env...).expect(exitBadInput, `expected envtest as in`)
	if n := requests.Load(); n > 0 {
		t.Errorf("the user's cluster has got %d requests", n)
	}
	direct := exec.Command("go", "test", "-vet=off")
	direct.Dir, direct.Env = dir, append(os.Environ(), env...)
	if direct.Run(); requests.Load() == 0 {
		t.Error("the test does not call the cluster under go test either, so it shows nothing")
	}
}

func TestTestExplainsFailures(t *testing.T) {
	report := filepath.Join(t.TempDir(), "report")
	_, notes := prebuilt(t, suiteFixture, troubles, "-test.skip=Endings|Cluster|Certificate|Leftover|Job|Container|Mistake|Rotation|LargeRevisions").with("REPORT_FILE="+report).expect(exitFailed,
		`1 passed, 3 failed`, `sensitive to timing: TestDoesNotWait passes if the requests of the test take longer$`, `TestFailsOnlyAtFirst passes when the run is repeated`,
		`may come from vmreplay: .*--enable-admission-plugins=AlwaysPullImages`, `wording of Kubernetes 1.37, not of 1.34, .* TestNeedsAnotherServer$`, `under realEnvtest`,
		`"configmap" reconciles default/one in a loop.*`+troubleLine(t, "cluster_test.go", "loops here"))
	if strings.Count(notes, "timing") != 1 || strings.Count(unwrapped(notes), "in a loop") != 1 {
		t.Errorf("want one note on timing and one on a loop, got\n%s", notes)
	}
	if got := contentOf(t, report); !strings.Contains(got, "not found") {
		t.Errorf("a control run has replaced the report of the failure with %q", got)
	}
}

func TestTestWithLeftovers(t *testing.T) {
	prebuilt(t, suiteFixture, troubles, "-test.run=Leftover").expect(exitOK, `2 passed`)
}

func TestTestStartsAtTheDate(t *testing.T) {
	prebuilt(t, suiteFixture, troubles, "-test.run=Certificate", "--date=2021-06-01").expect(exitOK, `1 passed`, `to repeat it, pass --seed 1 --date 2021-06-01$`)
}

func TestTestWithFakes(t *testing.T) {
	run := func(fakes string, code int, counts string) string {
		_, summary := prebuilt(t, suiteFixture, troubles, "--fakes="+fakes, "-test.run=WholeCluster").expect(code, counts)
		return summary
	}
	if first, second := run("cluster", exitOK, `2 passed`), run("cluster", exitOK, `2 passed`); first != second {
		t.Errorf("two runs differ:\n%s%s", first, second)
	}
	run("cluster,-garbage-collector", exitFailed, `2 failed`)
}

func TestTestNamesWhereASuiteEnds(t *testing.T) {
	for spec, code := range map[string]int{"deadlocks": exitFailed, "spins": exitInconclusive, "exits": exitFailed, "panics": exitFailed} {
		out, _ := vmreplayTest(t, suiteFixture, "--stuck=4s", "-timeout=1m", troubles, "-run=Endings", "-ginkgo.focus="+spec).
			expect(code, `the output so far`, `^FAIL`, `^vmreplay: .* during the spec "A spec `+spec+`"`, troubleLine(t, "endings_test.go", spec+" here"), `1 run ended early`)
		if code == exitInconclusive {
			checkStuckReport(t, out)
		}
	}
	// Only go test makes a binary refuse os.Exit(0).
	prebuilt(t, suiteFixture, troubles, "-test.run=Endings", "-ginkgo.focus=exits", "-test.paniconexit0=false").expect(exitFailed, `os.Exit was called`)
}

func TestTestLeavesNoProcess(t *testing.T) {
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		r := vmreplayTest(t, suiteFixture, "-v", troubles, "-run=Endings", "-ginkgo.focus=program").with("TMPDIR=" + t.TempDir())
		out, _ := r.StdoutPipe()
		r.Stderr = r.Stdout
		if err := r.Start(); err != nil {
			t.Fatal(err)
		}
		var program, suite int
		for lines := bufio.NewScanner(out); suite == 0 && lines.Scan(); {
			fmt.Sscanf(lines.Text(), "started %d %d", &program, &suite)
		}
		r.Process.Signal(signal)
		rest, _ := io.ReadAll(out)
		r.Wait()
		if suite == 0 || signal == syscall.SIGINT && (r.ProcessState.ExitCode() != exitInconclusive || !bytes.Contains(rest, []byte(`interrupted during the spec "A spec waits for a program"`))) {
			t.Fatalf("after %v: %v\n%s", signal, r.ProcessState, rest)
		}
		for deadline := time.Now().Add(time.Minute); syscall.Kill(program, 0) == nil || syscall.Kill(suite, 0) == nil; time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("after %v, the suite or its program is still running", signal)
			}
		}
	}
}

func TestTestRejectsBadInput(t *testing.T) {
	for args, want := range map[string]string{
		troubles + " -run=Nothing": `expected -run=Nothing to select a test`, troubles + " -run=WholeCluster/north": `to select a test`, "./lifetime -run=Nothing": `to select a test`,
		troubles + " --sede=2": `flag provided but not defined: -sede`,
		troubles + " -bench=.": `would measure virtual time`, "./lifetime -skip=.": `to select a test`, "./nowhere": `nowhere`,
	} {
		vmreplayTest(t, suiteFixture, strings.Fields(args)...).expect(exitBadInput, want)
	}
	prebuilt(t, suiteFixture, troubles, "-test.run=Endings", "-ginkgo.focus=nothing").expect(exitBadInput, `expected -ginkgo.focus=nothing to select`)
}
