package suitetest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// dependentTests has a test that fails only after the one before it.
const dependentTests = `package dependent

import "testing"

var left int

func TestLeaves(t *testing.T) { left++ }

func TestFinds(t *testing.T) {
	if left > 0 {
		t.Fatal("something is left")
	}
}
`

func dependentModule(t *testing.T) string {
	dir := t.TempDir()
	write(t, dir, map[string]string{"go.mod": contentOf(t, filepath.Join(goroutinesFixture, "go.mod")), "a_test.go": dependentTests})
	return dir
}

// printedTrace runs the command, and returns the trace in its summary.
func (r testRun) printedTrace(code int) string {
	r.t.Helper()
	_, summary := r.expect(code)
	match := regexp.MustCompile(`trace ([0-9a-f]{8});`).FindStringSubmatch(summary)
	if match == nil {
		r.t.Fatalf("the summary has no trace:\n%s", summary)
	}
	return match[1]
}

func TestShowAndReportsTakeAPlainRun(t *testing.T) {
	dir := dependentModule(t)
	trace := vmreplayTest(t, dir, "--simulate", "--report=junit=out.xml,html=out.html,trace=out.json").printedTrace(exitFailed)
	junit := contentOf(t, filepath.Join(dir, "out.xml"))
	for _, want := range []string{`tests="2" failures="1"`, `name="TestLeaves"`, "a_test.go:11", "something is left", "vmreplay show " + trace} {
		if !strings.Contains(junit, want) {
			t.Errorf("the report lacks %q:\n%s", want, junit)
		}
	}
	first, notes := vmreplay(t, dir, "show", trace).expect(exitFailed, `something is left`, `TestFinds: fail`)
	second, _ := vmreplay(t, dir, "show", trace).expect(exitFailed)
	if first != second || strings.Contains(notes, "modified") {
		t.Errorf("want equal timelines and no warning, got\n%s\n%s\n%s", first, second, notes)
	}
	vmreplay(t, dir, "test", "--replay", trace).expect(exitBadInput, `found the trace of a plain run: vmreplay show `+trace)
	vmreplay(t, dir, "show", trace, "--test=Leaves").expect(exitOK, `TestLeaves: pass`)
	vmreplay(t, dir, "show", trace, "--test=Test").expect(exitBadInput, `fail +--test TestFinds\n +pass +--test TestLeaves`)

	write(t, dir, map[string]string{"a_test.go": strings.Replace(dependentTests, "left++", "", 1)})
	vmreplay(t, dir, "show", trace).expect(exitOK, `a_test.go has been modified`, `passes in this repetition`)
}

func TestShowPrintsTheRequestsOfOneTest(t *testing.T) {
	trace := prebuilt(t, suiteFixture, troubles, "-test.run=MistakeInAName|MistakeInAPredicate").printedTrace(exitFailed)
	steps, _ := vmreplay(t, suiteFixture, "show", trace, "--test=Predicate").expect(exitFailed, `test +update +ConfigMap`, `not enqueued`)
	if strings.Contains(steps, "default/One") {
		t.Errorf("the timeline has a request of the earlier test:\n%s", steps)
	}
}

func TestAReportFailsWithAnOrdinaryTest(t *testing.T) {
	vmreplayTest(t, dependentModule(t), "--report=github").expect(exitFailed, `^::error .*an ordinary test failed`)
}

func TestADamagedFindingKeepsTheReportOfTheTests(t *testing.T) {
	dir := dependentModule(t)
	write(t, dir, map[string]string{"testdata/vmreplay/0123abcd.yaml": "{"})
	vmreplayTest(t, dir, "--simulate", "--report=junit=out.xml").expect(exitBadInput, `0123abcd.yaml`)
	junit := contentOf(t, filepath.Join(dir, "out.xml"))
	if !strings.Contains(junit, `name="TestLeaves"`) || !strings.Contains(junit, "0123abcd.yaml") {
		t.Errorf("want the tests and the failed replay, got:\n%s", junit)
	}
}

func TestAFlagWithOneDashGetsAHint(t *testing.T) {
	stdout, stderr := vmreplayTest(t, goroutinesFixture, "./testdata/ordinary", "-budget", "5").expect(exitBadInput, `write --budget`)
	if strings.Count(stdout+stderr, "\n") != 1 {
		t.Errorf("want one line, got\n%s%s", stdout, stderr)
	}
}
