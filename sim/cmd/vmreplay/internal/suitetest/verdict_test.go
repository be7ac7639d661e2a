package suitetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// The tests of this file wrap commands that hide or distort the exit code of go test.

// failsOnce is the body of a test that fails unless the file $MARK exists, and then creates that file.
const failsOnce = `if _, err := os.Stat(os.Getenv("MARK")); err != nil { os.WriteFile(os.Getenv("MARK"), nil, 0o600); t.Fail() }`

// moduleWithTests returns a module without envtest. Each package has the test TestOne with a body.
func moduleWithTests(t *testing.T, bodies map[string]string) string {
	dir := ordinaryModule(t)
	for name, body := range bodies {
		const source = "package %s\nimport (\"os\"; \"syscall\"; \"testing\")\nvar _, _ = os.Args, syscall.Kill\nfunc TestOne(t *testing.T) { %s }\n"
		write(t, dir, map[string]string{name + "/one_test.go": fmt.Sprintf(source, name, body)})
	}
	return dir
}

func TestOnlyAnEqualRunForgivesAFailure(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"once": failsOnce, "sound": ""})
	for script, code := range map[string]int{
		"go test ./once ./sound; go test ./once -run '^TestOne$'": exitOK,
		"go test ./once -tags=a; go test ./once":                  exitFailed,
		"go test ./once -shuffle=1; go test ./once -shuffle=2":    exitFailed,
		"MODE=a go test ./once; go test ./once":                   exitFailed,
	} {
		junit := filepath.Join(t.TempDir(), "junit.xml")
		vmreplayTest(t, dir, "--simulate", "--report=junit="+junit, "--", "sh", "-c", script).with("MARK=" + filepath.Join(t.TempDir(), "mark")).expect(code)
		expectJUnit(t, junit, code)
	}
}

// expectJUnit checks that a report has a failure exactly if the exit code says so.
func expectJUnit(t *testing.T, path string, code int) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	isRed := regexp.MustCompile(`<(failure|error)\b`).Match(text)
	if isRed != (code != exitOK) {
		t.Errorf("expected the report to agree with exit code %d, found\n%s", code, text)
	}
}

func TestOrdinaryBinariesReportTheirResults(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"bad": "t.Fail()", "sound": ""})
	const script = `go test -c ./$0 && ./$0.test | cat` // as in "ginkgo -r | tee log"
	for range 2 {
		vmreplayTest(t, dir, "--", "sh", "-c", script, "bad").expect(exitFailed, `an ordinary test failed`)
	}
	vmreplayTest(t, dir, "--", "sh", "-c", script, "sound").expect(exitOK, `^PASS`)
	if out, err := exec.Command(filepath.Join(dir, "sound.test")).CombinedOutput(); err != nil {
		t.Errorf("expected the binary to work without vmreplay, found %v\n%s", err, out)
	}
}

func TestAGoCommandThatMayStartTestsMustRunSome(t *testing.T) {
	dir := ordinaryModule(t)
	write(t, dir, map[string]string{"task/main.go": "package main\nfunc main() {}\n"})
	vmreplayTest(t, dir, "--strict", "--", "go", "run", "./task").expect(exitInconclusive, `expected the command to run go test`)
	vmreplayTest(t, dir, "--strict", "--", "go", "version").expect(exitInconclusive)
	vmreplayTest(t, dir, "--", "go", "version").expect(exitOK, `^go version`)
}

func TestASearchWhoseCommandFailsHasNoVerdict(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"first": "", "second": ""})
	vmreplayTest(t, dir, "--simulate", "--budget=1", "--", "sh", "-c", "go test ./first && false && go test ./second").
		expect(exitInconclusive, `any later\s+suite is left out`, `^done +no verdict`)
}

func TestALostRecordIsNoVerdict(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"sound": "", "killed": "syscall.Kill(os.Getppid(), syscall.SIGKILL)"})
	for script, reason := range map[string]string{
		`go test ./sound; for f in "$VMREPLAY_TEST_SESSION"/runs/*; do echo '{' >"$f"; done`: `damaged or missing`,
		`go test ./sound; rm "$VMREPLAY_TEST_SESSION"/runs/*`:                                `found no record of that run`,
		`go test -exec=true ./sound`:                                                         `1 suite never started`,
		`go test ./killed; true`:                                                             `did not run to its end`,
	} {
		junit := filepath.Join(t.TempDir(), "junit.xml")
		vmreplayTest(t, dir, "--simulate", "--report=junit="+junit, "--", "sh", "-c", script).expect(exitInconclusive, reason)
		expectJUnit(t, junit, exitInconclusive)
	}
}

func TestTestsAfterACrashAreCounted(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"crashes": `panic("no")`})
	write(t, dir, map[string]string{"crashes/two_test.go": "package crashes\nimport \"testing\"\nfunc TestTwo(*testing.T) {}\nfunc TestThree(*testing.T) {}\n"})
	vmreplayTest(t, dir, "--simulate", "./crashes").expect(exitFailed, `0 passed, 1 failed, 0 skipped, 2 never started`)
}

func TestNoCommandHidesBehindAPassingOne(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"bad": "t.Fail()", "sound": ""})
	for script, code := range map[string]int{
		`go test ./bad; go test ./bad -count=0`:                                                             exitFailed,
		`go test ./sound; go test ./bad -run Renamed`:                                                       exitBadInput,
		`go test ./sound; env -i PATH="$PATH" HOME="$HOME" GOCACHE="$(go env GOCACHE)" go test ./bad | cat`: exitFailed,
	} {
		vmreplayTest(t, dir, "--", "sh", "-c", script).expect(code)
	}
}

func TestASearchMissesTheTestsThatTestMainDoesNotRun(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"idle": "t.Fail()", "sound": ""})
	write(t, dir, map[string]string{"idle/main_test.go": "package idle\nimport \"testing\"\nfunc TestMain(*testing.M) {}\n"})
	for range 2 {
		vmreplayTest(t, dir, "--simulate", "--budget=1", "./idle", "./sound").expect(exitInconclusive, `before\s+"TestOne"\s+started`)
	}
}

func TestOnlyTheCommandLineMayAskForNoTest(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"bad": "t.Fail()"})
	for _, flag := range []string{"-n", "-count=0"} {
		vmreplayTest(t, dir, "./bad").with("GOFLAGS="+flag).expect(exitInconclusive, `GOFLAGS asks for none`)
		vmreplayTest(t, dir, "./bad", flag).expect(exitOK)
	}
}

func TestAFilterOfTestMainIsNeverSilent(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"filtered": "t.Fail()"})
	write(t, dir, map[string]string{"filtered/main_test.go": `package filtered
import ("flag"; "os"; "testing")
func TestTwo(*testing.T) {}
func TestMain(m *testing.M) {
	flag.Parse()
	flag.Set("test.run", os.Getenv("ONLY"))
	m.Run()
}`})
	vmreplayTest(t, dir, "--simulate", "./filtered").with("ONLY=Two").expect(exitOK, `a filter that TestMain sets left out 1 test`)
	vmreplayTest(t, dir, "--simulate", "./filtered").with("ONLY=Renamed").expect(exitInconclusive, `2 never started`)
}

// The test passes unless its goroutine stalls. It then computes for ever, so that the round has no result.
func TestASearchWithAStuckRoundHasNoVerdict(t *testing.T) {
	dir := ordinaryModule(t)
	write(t, dir, map[string]string{"spins/spins_test.go": `package spins
import ("sync"; "sync/atomic"; "testing"; "time")
func TestSpinsIfLate(*testing.T) {
	var lock sync.Mutex
	var isReady atomic.Bool
	go func() {
		lock.Lock()
		defer lock.Unlock()
		isReady.Store(true)
	}()
	time.Sleep(time.Millisecond)
	for !isReady.Load() {
	}
}`})
	vmreplayTest(t, dir, "--simulate", "./spins").expect(exitOK)
	vmreplayTest(t, dir, "--simulate", "--stuck=1s", "--budget=4", "./spins").expect(exitInconclusive, `no verdict`)
}

func TestASearchRejectsAFilterThatSelectsNoSubtest(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"table": `t.Run("row", func(*testing.T) {})`})
	vmreplayTest(t, dir, "--budget=1", "./table", "-run=One/row").expect(exitOK)
	vmreplayTest(t, dir, "--budget=1", "./table", "-run=One/typo").expect(exitBadInput, `expected a test to search`)
}

func TestMergeRefusesShardsOfDifferentCode(t *testing.T) {
	reports := t.TempDir()
	search := func(shard, body, file string) {
		out, _ := vmreplayTest(t, moduleWithTests(t, map[string]string{"sound": body}), "--budget=2", "--shard="+shard, "--format=json", "./sound").expect(exitOK)
		write(t, reports, map[string]string{file: out})
	}
	search("1/2", "", "first.json")
	search("2/2", "", "second.json")
	search("2/2", "t.Log()", "edited.json")
	vmreplay(t, reports, "merge", "first.json", "second.json").expect(exitOK)
	vmreplay(t, reports, "merge", "first.json", "edited.json").expect(exitBadInput, `searched different code`)
}

func TestABinaryThatNeverStartsIsMissed(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"bad": "t.Fail()", "sound": ""})
	const startsOne = "go test -c ./bad; go test -c ./sound; ./sound.test"
	vmreplayTest(t, dir, "--", "sh", "-c", "go test -c ./bad").expect(exitInconclusive, `found 1 without a run`)
	vmreplayTest(t, dir, "--", "go", "test", "-c", "./bad").expect(exitOK)
	vmreplayTest(t, dir, "--simulate", "--", "sh", "-c", startsOne).expect(exitOK, `compiled 1 package without starting`)
	vmreplayTest(t, dir, "--simulate", "--strict", "--", "sh", "-c", startsOne).expect(exitInconclusive, `found 1 without a run`)
}

func TestSARIFShowsAFailureThatIsNoFinding(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"bad": "t.Fail()"})
	vmreplayTest(t, dir, "--budget=1", "--format=sarif", "./bad").expect(exitFailed, `"executionSuccessful": false`)
}
