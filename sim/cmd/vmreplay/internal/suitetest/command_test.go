package suitetest

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The exit codes of the command.
const (
	exitOK = iota
	exitFailed
	exitBadInput
	exitInconclusive
)

// checkout is absolute, because tests change the working directory.
var checkout, _ = filepath.Abs("../../../../..")

// goroutinesFixture needs only the standard library, so it builds quickly.
var goroutinesFixture = filepath.Join(checkout, "fixtures/examples/goroutines")

// binary is the path of the command. TestMain builds the command unless make has.
var binary = os.Getenv("VMREPLAY_UNDER_TEST")

// binariesDir holds the programs that several tests use.
var binariesDir string

// envRerun keeps results out of the cache, like any variable of vmreplay's that it does not know. Many tests run a suite twice.
const envRerun = "VMREPLAY_RERUN"

func TestMain(m *testing.M) {
	if flag.Parse(); testing.Short() {
		fmt.Println("-short skips this package, which compiles controller-runtime with the patched runtime")
		return
	}
	os.Setenv(envRerun, "1")
	var err error
	binariesDir, err = os.MkdirTemp("", "vmreplay-suitetest")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(binariesDir)
	if binary == "" {
		binary = filepath.Join(binariesDir, "vmreplay")
		if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", binary, "../..").CombinedOutput(); err != nil {
			panic(fmt.Sprintf("build vmreplay: %v\n%s", err, out))
		}
	}
	m.Run()
}

// dependOnSources lists the sources of the command and of the fixture. go test does not see what a child process reads,
// and would otherwise reuse a result after an edit.
var dependOnSources = sync.OnceValue(func() error {
	_, err := os.Stat(filepath.Join(checkout, "go.mod"))
	for _, dir := range []string{"sim", "fixtures/examples/suite", "fixtures/examples/goroutines"} {
		err = errors.Join(err, filepath.WalkDir(filepath.Join(checkout, dir), func(_ string, _ fs.DirEntry, err error) error { return err }))
	}
	return err
})

// A testRun is vmreplay in a process of its own, on a machine without envtest's servers.
type testRun struct {
	*exec.Cmd
	t *testing.T
}

func vmreplayTest(t *testing.T, dir string, args ...string) testRun {
	return vmreplay(t, dir, append([]string{"test", "--date=2026-05-01"}, args...)...)
}

func vmreplay(t *testing.T, dir string, args ...string) testRun {
	if err := dependOnSources(); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(binary, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "KUBEBUILDER_ASSETS=", "MAKEFLAGS=")
	return testRun{cmd, t}
}

func (r testRun) with(variables ...string) testRun {
	r.Env = append(r.Env, variables...)
	return r
}

// unwrapped joins the lines that the summary has broken to fit the terminal.
func unwrapped(output string) string { return strings.ReplaceAll(output, "\nvmreplay:       ", " ") }

// expect runs the command, checks its exit code and that each pattern matches its unwrapped output, and returns the output.
func (r testRun) expect(code int, patterns ...string) (stdout, stderr string) {
	r.t.Helper()
	var out, err bytes.Buffer
	r.Stdout, r.Stderr = &out, &err
	r.Run()
	all := unwrapped(out.String() + err.String())
	if got := r.ProcessState.ExitCode(); got != code {
		r.t.Fatalf("%q: exit code %d, want %d\n%s", r.Args[1:], got, code, all)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(all) {
			r.t.Errorf("%q: nothing matches %s in\n%s", r.Args[1:], pattern, all)
		}
	}
	return out.String(), err.String()
}

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		testfiles.Write(t, filepath.Join(dir, name), text)
	}
}
