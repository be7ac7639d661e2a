//go:build tools

package suitetest

import (
	"bufio"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// madeTests pass only with a build tag, a variable, and a file that git ignores.
const madeTests = `//go:build made

package store

import (
	"os"
	"testing"
)

func TestInputs(t *testing.T) {
	if _, err := os.ReadFile("../generated/" + os.Getenv("STORE_SCHEMA")); err != nil {
		t.Fatal(err)
	}
}
`

// madeRules supply all that. They also overwrite a file of the user's, as a formatter may, and read the tests' coverage.
const madeRules = `FLAVOUR ?= made
schema:
	mkdir -p "$$(git rev-parse --show-toplevel)/op/generated" && touch generated/v1.yaml
	echo formatted > README.md
test-unit: schema
	STORE_SCHEMA=v1.yaml go test -vet=off -tags $(FLAVOUR) -coverprofile generated/cover.out ./...
	test -e generated/cover.out
test-e2e: schema
	go test -tags made,e2e ./...
`

func madeRepository(t *testing.T) gatedRepository {
	c := storeRepository(t)
	write(t, c.module(), map[string]string{
		"Makefile": "include make/*.mk\n", "make/tests.mk": madeRules, "store/made_test.go": madeTests, ".gitignore": "generated\n",
	})
	return c
}

func TestTheWorkflowOfInitWrapsTheTargetOfMake(t *testing.T) {
	c := madeRepository(t)
	vmreplay(t, c.module(), "init", "--suites").expect(exitOK, "^  vmreplay test --suites --strict -- make test-unit$",
		"make also builds the prerequisites", "3 passed", "The command passes in a fresh copy")
	if status := c.git("status", "--porcelain", "--ignored"); strings.Contains(status, "README") || strings.Contains(status, "generated") {
		t.Errorf("expected make to change none of the user's files, found\n%s", status)
	}
	c.commit()
	c.git("switch", "--create", "change")
	c.edit("store/store.go", soundNow, racyNow)
	c.commit()
	red, runner := c.pullRequest(), newRunner(t)
	red.runStep("Envtest suites", runner).expect(exitOK, "3 passed")
	red.runStep("Races that the pull request adds", runner).expect(exitFailed, "^1 new, ", `new.* "TestNow" fails`)
}

func TestInitSaysWhatItsRunHasLacked(t *testing.T) {
	c := madeRepository(t)
	write(t, c.module(), map[string]string{"generated/v1.yaml": "", "Makefile": "test:\n\t./missing/kubectl apply -f crds\n\tgo test -tags made ./...\n"})
	vmreplay(t, c.module(), "init", "--suites").expect(exitFailed, "init does not use make test, because that target runs kubectl apply",
		"variables that are not set: STORE_SCHEMA", "has not created them: op/generated/")
	if text := contentOf(t, filepath.Join(c.root, ".github/workflows/vmreplay-op.yaml")); !strings.Contains(text, "--strict -tags made ./...") {
		t.Errorf("expected a workflow without make, found\n%s", text)
	}
}

func TestAnInterruptedInitKeepsItsWorkflow(t *testing.T) {
	c, temp := storeRepository(t), t.TempDir()
	write(t, c.module(), map[string]string{"Makefile": "test:\n\t@echo waiting; exec sleep 600\n\tgo test ./...\n"})
	run := vmreplay(t, c.module(), "init", "--suites").with("TMPDIR=" + temp)
	run.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C reaches a whole process group
	pipe, err := run.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(pipe)
	for lines.Scan() && lines.Text() != "waiting" {
	}
	_ = syscall.Kill(-run.Process.Pid, syscall.SIGINT) // the exit code below shows a command that has ended before
	rest, _ := io.ReadAll(pipe)
	_ = run.Wait()
	if code := run.ProcessState.ExitCode(); code != exitInconclusive || !strings.Contains(string(rest), "the workflow is in place") {
		t.Errorf("expected no verdict, found exit code %d and\n%s", code, rest)
	}
	contentOf(t, filepath.Join(c.root, ".github/workflows/vmreplay-op.yaml"))
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("expected no temporary file, found %v", left)
	}
}
