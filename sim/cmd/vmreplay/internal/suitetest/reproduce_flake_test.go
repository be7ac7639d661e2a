package suitetest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A flakeOutcome is a part of what vmreplay reproduce prints with --format=json.
type flakeOutcome struct {
	Finding    string   `json:"finding"`
	LinesMoved bool     `json:"linesMoved"`
	OtherTests []string `json:"otherTests"`
}

// reproduceLog passes a log to vmreplay reproduce on standard input.
func reproduceLog(t *testing.T, log string, args ...string) testRun {
	r := vmreplayTest(t, suiteFixture, append([]string{"-"}, args...)...)
	r.Args[1], r.Stdin = "reproduce", strings.NewReader(log)
	return r
}

// specLog returns the log of a spec that fails at the line of accounts_test.go that has some code, plus a shift.
func specLog(t *testing.T, spec, code string, shift int, message string) string {
	before, _, found := strings.Cut(contentOf(t, suiteFixture+"/testdata/races/accounts_test.go"), code)
	if !found {
		t.Fatalf("the fixture lacks %q", code)
	}
	return fmt.Sprintf("Random Seed: 77\n• [FAILED] [0.1 seconds]\nAn account [It] %s [slow]\n  [FAILED] %s\n  In [It] at: /ci/testdata/races/accounts_test.go:%d\n",
		spec, message, strings.Count(before, "\n")+1+shift)
}

func TestReproduceAFlakySpec(t *testing.T) {
	const spec, line, message = "may read pods", `createAccount("monitor"`, `"monitor" not found`
	log := "--- FAIL: TestLeft (0.00s)\n" + specLog(t, spec, line, 0, message)
	outcome := func(log, pattern string) (o flakeOutcome) {
		out, _ := reproduceLog(t, log, "--format=json", "--budget=30").expect(1, `^result +reproduced in`, `race of the test`, pattern)
		if err := json.Unmarshal([]byte(out), &o); err != nil {
			t.Fatal(err)
		}
		return o
	}
	first, moved := outcome(log, `-ginkgo.seed=77`), outcome(specLog(t, spec, line, 1, message), `lines have moved`)
	if first.Finding == "" || first.Finding != moved.Finding || first.LinesMoved || !moved.LinesMoved || !slices.Equal(first.OtherTests, []string{"TestLeft"}) {
		t.Errorf("got %+v, and with moved lines %+v", first, moved)
	}
	reproduceLog(t, log, "--budget=2").with("FIXED=all").expect(0, `^result +not reproduced in \S+$`, `^tried +2 schedules`)
	reproduceLog(t, specLog(t, spec, "k8s.Create(ctx, account)", 0, "forbidden"), "--budget=12").expect(0, `found only another failure`, `another failure at .*`+first.Finding)
}

func TestReproduceAGoTestThatCannotBeSearched(t *testing.T) {
	reproduceLog(t, "--- FAIL: TestNeedsAnotherServer (1.00s)").expect(1, `any failure of the test counts`, `fails as in the log without any fault`)
	reproduceLog(t, "--- FAIL: TestNeedsAnotherServer (1.00s)\n    cluster_test.go:1: quite different").expect(3, `the run without faults has another failure`)
	reproduceLog(t, "--- FAIL: TestCommittedCertificate/gone (1.00s)", "--date=2021-06-01").expect(2, `The nearest names are:\s+"TestCommittedCertificate"`)
}

func TestReproduceAnswersBadLogsWithoutTheGoCommand(t *testing.T) {
	for log, want := range map[string]string{
		"E0102 15:04:05.000000 1 db.go:42] failed\nok  \texample.com/a\t0.1s": `expected a failed test in the log, found none`,
		"FAIL\texample.com/a [build failed]":                                  `example.com/a does not compile`,
		specLog(t, "can move to a new team", "// fails: conflict", 0, "no"):   `nearest names are:\s+"An account can move to another team"`,
		"E0102 15:04:05.000000 1 db.go:42] failed":                            `--date applies only to the log of a failed test`,
	} {
		reproduceLog(t, log).with("PATH=").expect(2, want)
	}
}

// The bad format ends the command before it builds the operator.
func TestReproduceTakesAnIssueWithTestOutputForAnOperator(t *testing.T) {
	const logged, passed, forLines = "E0102 15:04:05.000000 1 db.go:42] failed\n", "ok  \texample.com/a\t0.1s\n", `(?s)the search is for its log lines.*csv`
	gone := specLog(t, "can move to a new team", "// fails: conflict", 0, "no")
	for block, want := range map[string]string{
		logged + passed: forLines,
		logged + gone:   `(?s)its log lines.*nearest names.*csv`,
		"2026/01/02 15:04:05 cannot sync\n--- FAIL: TestOfTheReporter (0.00s)\n": forLines,
		"cannot find the volume of the pod\n\n" + passed:                         forLines,
		gone: `add --operator`,
	} {
		r := reproduceLog(t, "It fails:\n```\n"+block+"```\n")
		r.Args = []string{r.Args[0], "reproduce", "-", "--format=csv"}
		r.expect(exitBadInput, want)
	}
}

func TestReproduceFromANameAlone(t *testing.T) {
	reproduceLog(t, "`An account [It] may read pods` needed a second attempt.", "--budget=30").
		expect(exitFailed, `^input +only a test's name, at stdin:1`, `^test +"An account may read pods"`, `^result +reproduced in`)
}

// The bad format ends the command before it builds the operator.
func TestReproduceSaysHowItReadsItsInput(t *testing.T) {
	const logged = "E0102 15:04:05.000000 1 db.go:42] failed\n"
	for report, want := range map[string]string{
		logged: `(?s)^input +a bug report: it names no failed test.*add --test with`,
		"TestParallelNeighbour misses this:\n" + logged:                      `(?s)it only mentions a test.*add --test TestParallelNeighbour`,
		"```\nmake: the target has failed\nFAIL\texample.com/a\t0.1s\n```\n": `(?s)pass the whole log.*read as the report of a failed test`,
	} {
		r := reproduceLog(t, report)
		r.Args = []string{r.Args[0], "reproduce", "-", "--format=csv"}
		r.expect(exitBadInput, want)
	}
}

func TestReproduceSaysThatItsInputIsEmpty(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, map[string]string{"empty.log": "", "blank.md": " \r\n", "issue.md": "It hangs."})
	for args, want := range map[string]string{
		"empty.log":            `\A.*empty.log: .* the input is empty`,
		"blank.md -":           `blank.md, stdin: .* the input is empty`,
		"empty.log --operator": `the input is empty`,
		// These inputs are accepted, so the next mistake ends the command.
		"issue.md empty.log --format=csv":                  `csv`,
		"empty.log --symptom=true --scenario=missing.yaml": `missing.yaml`,
	} {
		vmreplay(t, dir, strings.Fields("reproduce "+args)...).expect(exitBadInput, want)
	}
}

func TestReproduceNamesThePackageOfAGinkgoV1Log(t *testing.T) {
	const spec, verdict = "[Fail] A cart [It] works\n", "--- FAIL: TestController (1.00s)\nFAIL\texample.com/suite/controller\t1.0s\n"
	reproduceLog(t, spec).expect(exitBadInput, `vmreplay test \./\.\.\. --for 1m`)
	reproduceLog(t, spec, "--package=controller").expect(exitBadInput, `vmreplay test \./controller --for 1m`)

	fromAbove := reproduceLog(t, spec+verdict, "--dir=suite")
	fromAbove.Dir = filepath.Dir(suiteFixture)
	fromAbove.expect(exitBadInput, `vmreplay test -C suite \./controller --for 1m`)
}

// interruptingGo is a go command that interrupts vmreplay when its build begins. Only go list runs before that.
const interruptingGo = `#!/bin/sh
if [ "$1" != list ]; then
	kill -INT "$COMMAND_PID"
	exec sleep 60
fi
exec "$REAL_GO" "$@"
`

func TestReproduceSaysThatItsBuildWasInterrupted(t *testing.T) {
	realGo, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"go.mod":    "module cart.example\n\ngo 1.25\n",
		"a_test.go": "package cart\n\nimport \"testing\"\n\nfunc TestCart(t *testing.T) {}\n",
		"job.log":   "--- FAIL: TestCart (1.00s)\n",
	})
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(interruptingGo), 0o700); err != nil {
		t.Fatal(err)
	}
	r := vmreplay(t, dir, "reproduce", "job.log").with("REAL_GO="+realGo, "PATH="+dir+":"+os.Getenv("PATH"))
	r.Path = "/bin/sh"
	r.Args = append([]string{"sh", "-c", `export COMMAND_PID=$$; exec "$0" "$@"`}, r.Args...)
	r.expect(exitInconclusive, `^interrupted$`)
}
