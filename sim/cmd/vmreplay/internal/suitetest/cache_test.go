package suitetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// withCache undoes the variables with which the tests and make keep results out of the cache.
func (r testRun) withCache() testRun {
	return r.with(envRerun+"=", "VMREPLAY_UNDER_TEST=", "VMREPLAY_NIGHT=")
}

// expectCached is expect, and checks how many suites go test and the summary call cached.
func (r testRun) expectCached(suites, code int, patterns ...string) (stderr string) {
	r.t.Helper()
	stdout, stderr := r.withCache().expect(code, patterns...)
	want := []string{"", "1 suite came from the cache", "2 suites came from the cache"}[suites]
	got := regexp.MustCompile(`\d+ suites? came from the cache`).FindString(unwrapped(stderr))
	if got != want || strings.Count(stdout, "(cached)") != suites {
		r.t.Fatalf("%q: expected %d cached suites, found\n%s%s", r.Args[1:], suites, stdout, stderr)
	}
	return stderr
}

func traceIn(stderr string) string { return regexp.MustCompile(`trace \w+`).FindString(stderr) }

// readsInputs reads a variable and a folder before m.Run, where Go's own cache does not look.
const readsInputs = `package reads

import ("os"; "path/filepath"; "testing")

var read = os.Getenv("COLOUR")

func TestMain(m *testing.M) {
	files, _ := filepath.Glob("../crds/*.yaml")
	for _, file := range files {
		text, _ := os.ReadFile(file)
		read += string(text)
	}
	m.Run()
}

func TestOne(t *testing.T) {
	os.WriteFile(filepath.Join(t.TempDir(), "own"), nil, 0o600)
	os.ReadFile(os.Getenv("KUBECONFIG"))
	os.Stat(os.Args[0])
	if Join(read) == "red" {
		t.Fail()
	}
}
`

func moduleThatReads(t *testing.T) string {
	dir := moduleWithTests(t, nil)
	write(t, dir, map[string]string{
		"reads/reads_test.go": readsInputs,
		"reads/reads.go":      "package reads\n\nfunc Join(text string) string { return text }\n",
		"crds/a.yaml":         "",
	})
	return dir
}

func TestAChangedInputRunsACachedSuiteAgain(t *testing.T) {
	dir := moduleThatReads(t)
	test := func(args ...string) testRun {
		return vmreplayTest(t, dir, append([]string{"--simulate", "./reads"}, args...)...)
	}
	trace := traceIn(test().expectCached(0, exitOK))
	write(t, dir, map[string]string{"crds/a.yaml": "", "unread.yaml": "red"})
	test().with("UNREAD=red").expectCached(1, exitOK, `1 suite in .* 1 passed, 0 failed`, trace)
	test("-count=1").expectCached(0, exitOK, trace)

	for range 2 {
		test().with("COLOUR=red").expectCached(0, exitFailed)
	}
	test().expectCached(0, exitOK)
	write(t, dir, map[string]string{"crds/a.yaml": "blue"})
	test().expectCached(0, exitOK)
	write(t, dir, map[string]string{"crds/b.yaml": ""})
	test().expectCached(0, exitOK)
	test("--seed=2").expectCached(0, exitOK)
	test("--seed=2", "--date=2026-05-02").expectCached(0, exitOK)
	write(t, dir, map[string]string{"vmreplay.yaml": "apiVersion: vmreplay/v1alpha1\nkind: Project\nkubernetes: '1.35'\n"})
	for cached := range 2 {
		test("--seed=2", "--date=2026-05-02").expectCached(cached, exitOK)
	}
}

// Go's cache still has the output of the first binary, but vmreplay's has only the result of the second.
func TestARevertedEditGetsItsOwnResult(t *testing.T) {
	dir := moduleWithTests(t, nil)
	for _, c := range []struct{ body, counts string }{{"time.Sleep(1)", "1 passed"}, {"time.Sleep(1); t.Skip()", "0 passed"}, {"time.Sleep(1)", "1 passed"}} {
		write(t, dir, map[string]string{"edited/one_test.go": fileWithOneTest("edited", c.body)})
		vmreplayTest(t, dir, "--simulate", "./edited").expectCached(0, exitOK, c.counts)
	}
}

func TestACachedSuiteKeepsItsReports(t *testing.T) {
	dir := moduleThatReads(t)
	out := t.TempDir()
	junit := filepath.Join(out, "junit.xml")
	profile := filepath.Join(out, "cover.out")
	args := []string{"--simulate", "--report=junit=" + junit, "--", "sh", "-c", "go test -json -coverprofile=$0 ./reads", profile}
	vmreplayTest(t, dir, args...).expectCached(0, exitOK)
	want := contentOf(t, junit) + contentOf(t, profile)
	os.Remove(junit)
	os.Remove(profile)
	vmreplayTest(t, dir, args...).expectCached(1, exitOK, `"Action":"pass".*"Test":"TestOne"`, `1 passed`)
	if got := contentOf(t, junit) + contentOf(t, profile); got != want || !strings.Contains(got, "reads.go") {
		t.Errorf("expected the report and the profile of the run,\n%s\nfound\n%s", want, got)
	}

	vmreplayTest(t, dir, args...).with("VMREPLAY_PROFILE="+out).expectCached(0, exitOK)
	args[1] = "--report=html=" + filepath.Join(out, "page.html")
	vmreplayTest(t, dir, args...).expectCached(0, exitOK)
}

func TestOnlyASuiteThatWouldRepeatIsCached(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{
		"sound":   "",
		"killed":  "syscall.Kill(os.Getpid(), syscall.SIGKILL)",
		"program": `p, _ := os.StartProcess("/bin/sh", []string{"sh", "-c", ""}, &os.ProcAttr{}); p.Wait()`,
		"writes":  `os.WriteFile("../crumbs/crumb", nil, 0o600)`,
		"flaky":   `if syscall.Mkdir(os.Getenv("MARK"), 0o700) == nil { t.Fail() }`,
	})
	write(t, dir, map[string]string{"crumbs/crumb": ""})
	for cached := range 2 {
		vmreplayTest(t, dir, "--simulate", "./sound", "./killed", "./program", "./writes").expectCached(cached, exitFailed, `3 passed, 1 failed`)
	}

	mark := filepath.Join(t.TempDir(), "mark")
	inShell := func(script string) testRun {
		return vmreplayTest(t, dir, "--simulate", "--", "sh", "-c", script).with("MARK=" + mark)
	}
	inShell("go test ./flaky || go test ./flaky").expectCached(0, exitOK, `passed only in a rerun`)
	inShell("go test ./flaky").expectCached(0, exitOK)
	os.Remove(mark)
	inShell("go test -count=1 ./flaky").expectCached(0, exitFailed)
	inShell("go test ./flaky").expectCached(0, exitOK)
}

func TestAFileCountsBehindALinkInTheTemporaryFolder(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"links": `
		here, _ := os.Getwd()
		link := t.TempDir() + "/link"
		os.Symlink(here+"/../linked", link)
		if text, _ := os.ReadFile(link + "/state"); string(text) != "well" { t.Fatal(string(text)) }`})
	write(t, dir, map[string]string{"linked/state": "well"})
	for cached := range 2 {
		vmreplayTest(t, dir, "--simulate", "./links").expectCached(cached, exitOK)
	}
	write(t, dir, map[string]string{"linked/state": "sick"})
	vmreplayTest(t, dir, "--simulate", "./links").expectCached(0, exitFailed)
}

func TestASuiteThatChangesAFolderIsNotCached(t *testing.T) {
	hostname, _ := os.Hostname()
	dir := moduleWithTests(t, map[string]string{"changes": `
		if name, _ := os.Hostname(); name != "` + hostname + `" { t.Fatal(name) }
		err := map[string]func() error{
			"mkdir":   func() error { return os.Mkdir("../crumbs/folder", 0o700) },
			"remove":  func() error { return os.Remove("../crumbs/removed") },
			"symlink": func() error { return os.Symlink("nowhere", "../crumbs/link") },
			"rename":  func() error { return os.Rename("../crumbs/old", "../crumbs/new") },
			"root":    func() error { root, _ := os.OpenRoot("../crumbs"); return root.Mkdir("deep/folder", 0o700) },
			"own":     func() error { return os.Mkdir(t.TempDir()+"/folder", 0o700) },
		}[os.Getenv("CHANGE")]()
		if err != nil { t.Fatal(err) }`})
	write(t, dir, map[string]string{"crumbs/removed": "", "crumbs/old": "", "crumbs/deep/file": ""})
	test := func(change string) testRun {
		return vmreplayTest(t, dir, "--simulate", "./changes").with("CHANGE=" + change)
	}
	for cached := range 2 {
		test("own").expectCached(cached, exitOK)
	}
	for _, change := range []string{"mkdir", "remove", "symlink", "rename", "root"} {
		test(change).expectCached(0, exitOK)
		test(change).expectCached(0, exitFailed) // as the first run has left the folder
	}
}

func TestACachedResultHidesNoSuiteThatDidNotRun(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"sound": "", "broken": ""})
	test := func() testRun { return vmreplayTest(t, dir, "--simulate", "./sound", "./broken") }
	test().expectCached(0, exitOK)
	write(t, dir, map[string]string{"broken/broken.go": "package broken\nvar _ int = \"\"\n"})
	test().expectCached(1, exitBadInput, `1 passed`, `1 suite never started`)
}

func TestASavedFindingRunsACachedSuiteAgain(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"go.mod", "testdata/tickets/tickets.go", "testdata/tickets/tickets_test.go"} {
		write(t, dir, map[string]string{name: contentOf(t, filepath.Join(goroutinesFixture, name))})
	}
	const finding = "testdata/tickets/testdata/vmreplay/4567abcd.yaml"
	test := func() testRun { return vmreplayTest(t, dir, "--simulate", "./testdata/tickets") }
	test().expectCached(0, exitOK)
	write(t, dir, map[string]string{finding: lostSale})
	for cached := range 2 {
		test().expectCached(cached, exitFailed, `2 passed, 0 failed`, `saved in `+finding)
	}
	write(t, dir, map[string]string{finding: strings.Replace(lostSale, "2ms", "3ms", 1)})
	test().expectCached(0, exitFailed)
	os.Remove(filepath.Join(dir, finding))
	test().expectCached(0, exitOK)
}

func TestGoCleanExpiresACachedSuite(t *testing.T) {
	shared, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	// This cache shares the compiled packages with the developer's, whose test results must not expire.
	own := t.TempDir()
	folders, _ := filepath.Glob(filepath.Join(strings.TrimSpace(string(shared)), "??"))
	for _, folder := range folders {
		os.Symlink(folder, filepath.Join(own, filepath.Base(folder)))
	}
	dir := moduleWithTests(t, map[string]string{"sound": ""})
	const script = "go test ./sound && go test ./sound && go clean -testcache && go test ./sound"
	vmreplayTest(t, dir, "--simulate", "--", "sh", "-c", script).with("GOCACHE="+own).expectCached(1, exitOK, `\(cached\)\nok.*\ds$`)
}

// installsCRDs loads its CRDs before m.Run, as many suites do. Its spec is flaky on request.
const installsCRDs = `package installs

import (
	"os"
	"testing"

	"github.com/onsi/ginkgo/v2"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

func TestMain(m *testing.M) {
	env := &envtest.Environment{CRDDirectoryPaths: []string{"../config/crd"}}
	if _, err := env.Start(); err != nil {
		panic(err)
	}
	defer env.Stop()
	m.Run()
}

var _ = ginkgo.It("passes", ginkgo.FlakeAttempts(2), func() {
	if os.Getenv("FLAKY") != "" && ginkgo.CurrentSpecReport().NumAttempts == 1 {
		ginkgo.Fail("at first")
	}
})

func TestSpecs(t *testing.T) { ginkgo.RunSpecs(t, "installs") }
`

func TestAnEditOfACRDRunsACachedSuiteAgain(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links envtest, and starts the go command seven times")
	}
	dir := t.TempDir()
	const crdFile = "config/crd/passes.yaml"
	for _, name := range []string{"go.mod", "go.sum", crdFile} {
		write(t, dir, map[string]string{name: contentOf(t, filepath.Join(suiteFixture, name))})
	}
	write(t, dir, map[string]string{"installs/installs_test.go": installsCRDs})
	crd := contentOf(t, filepath.Join(dir, crdFile))
	test := func(args ...string) testRun {
		return vmreplayTest(t, dir, append([]string{"./installs", "-vet=off"}, args...)...)
	}
	trace := traceIn(test().expectCached(0, exitOK))
	test().expectCached(1, exitOK, `1 passed`, `Kubernetes 1\.\d+`, trace)
	test("-count=1").expectCached(0, exitOK, trace)
	write(t, dir, map[string]string{crdFile: strings.Replace(crd, "minimum: 1", "minimum: 2", 1)})
	test().expectCached(0, exitOK)
	write(t, dir, map[string]string{"config/crd/gates.yaml": strings.NewReplacer("passes", "gates", "Pass", "Gate").Replace(crd)})
	test().expectCached(0, exitOK)
	for range 2 {
		test().with("FLAKY=1").expectCached(0, exitOK)
	}
}
