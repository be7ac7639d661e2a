package suitetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// staleList is the race "duplicate" of the fixture. Its line lists Secrets three times, and only the second list is stale.
const staleList = `apiVersion: vmreplay/v1alpha1
kind: SuiteFinding
id: 0123abcd
class: controller
package: ./testdata/races
date: 2026-05-01T00:00:00Z
seed: 1
tests:
  - test: TestAccounts
  - test: An account gets one token
    schedule: [{point: 'controller: deliver Secret ADDED #1', delay: 10ms}]
observed:
  at: %s
  cause: %s
  operations:
    - {what: the stale list, point: 'controller: read Secret #2', stack: ['%[2]s']}
    - {what: the late event, point: 'controller: deliver Secret ADDED #1', stack: ['%s']}
`

// staleListFile writes staleList, and returns its path.
func staleListFile(t *testing.T) string {
	line := func(file, text string) string {
		file = "testdata/races/" + file
		before, _, found := strings.Cut(contentOf(t, filepath.Join(suiteFixture, file)), text)
		if !found {
			t.Fatalf("%s lacks %q", file, text)
		}
		return fmt.Sprintf("%s:%d", file, strings.Count(before, "\n")+1)
	}
	path := filepath.Join(t.TempDir(), "stale.yaml")
	text := fmt.Appendf(nil, staleList, line("accounts_test.go", "// fails: duplicate"), line("accounts.go", "r.List(ctx, &tokens"), line("accounts.go", "r.Create(ctx, token)"))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// onStaleList returns a function that makes a command with the file of staleList as its argument.
func onStaleList(t *testing.T) func(command string, flags ...string) testRun {
	path := staleListFile(t)
	return func(command string, flags ...string) testRun {
		return vmreplay(t, suiteFixture, append([]string{command, path}, flags...)...)
	}
}

func TestShowAndRunTakeTheFindingOfASuite(t *testing.T) {
	on := onStaleList(t)
	first, _ := on("show", "--brief").expect(exitFailed, `\ATIME.*\n.* test +begin`, `the number of tokens`, `bug of the controller +0123abcd`,
		`controller token +read +Secret.*\n +! race: \(1 of 2\) the stale list at .*\n.* create +Secret`, `! fault: comes 10ms late\n +! race: \(2 of 2\)`)
	if second, _ := on("show", "--brief").expect(exitFailed); second != first {
		t.Errorf("two runs differ:\n%s\n%s", first, second)
	}
	on("show", "--points").with("FIXED=duplicate").expect(exitOK, `s  controller: deliver Secret ADDED #1$`, `0123abcd no longer fails`)

	html := filepath.Join(t.TempDir(), "race.html")
	on("run", "--format=json", "--report=html="+html).expect(exitFailed, `"verdict": "fail"`)
	for _, want := range []string{"race: operation 1 of 2", "fault: comes 10ms late", "request of the test", "Compare with the run without faults"} {
		if !strings.Contains(contentOf(t, html), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestOtherCommandsRefuseTheFindingOfASuite(t *testing.T) {
	on := onStaleList(t)
	for _, command := range []string{"export", "bundle", "explore", "matrix"} {
		on(command).expect(exitBadInput, `found the finding of a suite`)
	}
	on("run", "other.yaml").expect(exitBadInput, `pass it alone`)
	on("show", "--seed=2").expect(exitBadInput, `--seed: .* remove the flag`)
}

func TestASleepIsNoFixOfASuite(t *testing.T) {
	file := staleListFile(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(suiteFixture)); err != nil {
		t.Fatal(err)
	}
	commit := exec.Command("sh", "-c", "git init -q && git add . && git -c user.name=me -c user.email=me@example.com commit -qm bug")
	commit.Dir = dir
	if out, err := commit.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	source := filepath.Join(dir, "testdata/races/accounts.go")
	replace := func(path string, pairs ...string) {
		if err := os.WriteFile(path, []byte(strings.NewReplacer(pairs...).Replace(contentOf(t, path))), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func() testRun { return vmreplay(t, dir, "run", file) }
	replay := func() testRun { return vmreplayTest(t, dir, "--replay", file) }
	prove := func() testRun { return vmreplay(t, dir, "diff", "HEAD", "--prove", file, "--format=json") }

	const create = "r.Create(ctx, token); client.IgnoreAlreadyExists(err) != nil {\n\t\t\treturn ctrl.Result{}, err\n\t\t}"
	replace(source, create, create+"; time.Sleep(50 * time.Millisecond)", `"errors"`, `"errors"; "time"`)
	const stillFails = `saved\s+schedule\s+passes,\s+but\s+this\s+similar\s+one\s+fails`
	first, _ := run().expect(exitFailed, stillFails, `bug of the controller +0123abcd`)
	if again, _ := run().expect(exitFailed); again != first {
		t.Errorf("two replays differ:\n%s\n%s", first, again)
	}
	replay().expect(exitFailed, stillFails)
	prove().expect(exitFailed, `"outcome": "red-nearby"`, stillFails)

	accepted := filepath.Join(t.TempDir(), "accepted.yaml")
	if err := os.WriteFile(accepted, []byte(contentOf(t, file)+"accepted: next week\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	vmreplay(t, dir, "run", accepted).expect(exitOK, `0123abcd is accepted: next week`)

	replace(source, `!fixed("duplicate")`, "false")
	const tried = `0123abcd no longer fails: the saved schedule passes, and \d+ similar`
	run().expect(exitOK, tried)
	replay().expect(exitOK, tried)
	prove().expect(exitOK, `"outcome": "proven"`, tried)
}

func TestALongSleepIsNoFixEither(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(suiteFixture)); err != nil {
		t.Fatal(err)
	}
	const pause = `; if d, err := time.ParseDuration(os.Getenv("SLEEP")); err == nil { time.Sleep(d) }`
	const races = "./testdata/races"
	const beforeRead = "var binding rbacv1.RoleBinding"
	path := filepath.Join(races, "accounts_test.go")
	edit := strings.NewReplacer(beforeRead, beforeRead+pause, "import (", `import ("os"; "time"`)
	write(t, dir, map[string]string{path: edit.Replace(contentOf(t, filepath.Join(dir, path)))})
	const spec = "-ginkgo.focus=may read pods"
	prebuilt(t, dir, races, "--budget=20", "--save", spec).expect(exitFailed, `race of the test`)
	for _, length := range []string{"5s", "45s"} {
		prebuilt(t, dir, races, spec).with("SLEEP="+length).expect(exitFailed, `this\s+similar\s+one\s+fails`)
		prebuilt(t, dir, races, spec).with("SLEEP="+length, "FIXED=read").expect(exitOK, `no longer fails`)
	}
}
