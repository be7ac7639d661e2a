package stocktest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const modulePath = "example.com/generated"

// failureSuffix ends the entry of the log that a test writes before it fails.
const failureSuffix = " fails"

// evidenceSource makes system calls, because a write through package os would keep a suite out of the cache.
const evidenceSource = `package evidence

import "syscall"

func Log(entry string) {
	file, err := syscall.Open(%q, syscall.O_WRONLY|syscall.O_APPEND, 0)
	if err != nil {
		panic(err)
	}
	syscall.Write(file, []byte(entry+"\n"))
	syscall.Close(file)
}
`

// A module holds the packages of one seed.
type module struct {
	t *testing.T
	dice
	dir string
	// scratch holds the log, the reports and the binaries of stock Go.
	scratch   string
	hasGinkgo bool
	packages  []*testPackage
}

// newModule gives every third seed Ginkgo, which is slow to link. Every second seed is in shared memory, if the system has it.
func newModule(t *testing.T, seed uint64, size int) *module {
	m := &module{t: t, dice: dice{rand.New(rand.NewPCG(seed, 0))}, scratch: t.TempDir(), hasGinkgo: seed%3 == 0}
	m.dir = filepath.Join(rootFolder(t, seed), "module")
	// With the versions of the example, its compiled packages serve here too.
	for _, name := range []string{"go.mod", "go.sum"} {
		text := m.read(filepath.Join(checkout, "fixtures/examples/suite", name))
		testfiles.Write(t, filepath.Join(m.dir, name), strings.Replace(text, "example.com/suite", modulePath, 1))
	}
	testfiles.Write(t, filepath.Join(m.dir, "evidence/log.go"), fmt.Sprintf(evidenceSource, m.logFile()))
	for i := range size {
		name := fmt.Sprint("p", i)
		p := &testPackage{name: name, dir: filepath.Join(m.dir, name)}
		writePackage(t, m.dice, p, m.hasGinkgo)
		if seed%modulesPerNight == machineSeed {
			p.addMachineTest(t, pick(m.dice, machineTemplates...))
		}
		p.setBroken(t, m.oneIn(3))
		m.packages = append(m.packages, p)
	}
	return m
}

func rootFolder(t *testing.T, seed uint64) string {
	if *keptFolder != "" {
		return filepath.Join(*keptFolder, fmt.Sprint(seed))
	}
	if seed%2 == 0 {
		if dir, err := os.MkdirTemp("/dev/shm", "vmreplay-stocktest"); err == nil {
			t.Cleanup(func() { os.RemoveAll(dir) })
			return dir
		}
	}
	return t.TempDir()
}

func (m *module) logFile() string { return filepath.Join(m.scratch, "log") }

func (m *module) read(file string) string {
	m.t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		m.t.Fatal(err)
	}
	return string(text)
}

// An execution is what some commands have done.
type execution struct {
	// code is that of the last command.
	code int
	// transcript has each command with its output.
	transcript, stdout string
	// logged holds the entries of the log, such as "p3 T7".
	logged []string
}

// execute runs some commands in the module, one after the other.
func (m *module) execute(flags commandLine, commands ...[]string) (e execution) {
	testfiles.Write(m.t, m.logFile(), "")
	variables := []string{"GOFLAGS=" + strings.Join(flags.goFlags, " ")}
	for _, p := range m.packages {
		if p.variable != "" {
			variables = append(variables, p.variable)
		}
	}
	for _, command := range commands {
		cmd := exec.CommandContext(m.t.Context(), command[0], command[1:]...)
		cmd.Dir = m.dir
		// Any variable of vmreplay's tests keeps results out of the cache.
		inherited := slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "VMREPLAY_") })
		cmd.Env = slices.Concat(inherited, variables)
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		stdout, err := cmd.Output()
		if err != nil && !errors.As(err, new(*exec.ExitError)) {
			m.t.Fatal(err)
		}
		e.code = cmd.ProcessState.ExitCode()
		e.stdout += string(stdout)
		e.transcript += fmt.Sprintf("$ %q %q\n%s%sexit code %d\n", variables, command, stdout, &stderr, e.code)
	}
	e.logged = strings.Split(m.read(m.logFile()), "\n")
	return e
}

// A judgement is what stock go test says about each package.
type judgement struct {
	execution
	passing, failing []*testPackage
}

// judge runs stock go test until each package has a result, because -failfast starts no package after one has failed.
func (m *module) judge(flags commandLine) (j judgement) {
	for left := m.packages; len(left) > 0; {
		e, results := m.runStock(flags, left)
		j.logged = append(j.logged, e.logged...)
		var notStarted []*testPackage
		for _, p := range left {
			switch results[p.name] {
			case "pass":
				j.passing = append(j.passing, p)
			case "fail":
				j.failing = append(j.failing, p)
			default:
				notStarted = append(notStarted, p)
			}
		}
		if len(notStarted) == len(left) {
			m.t.Fatalf("expected a result of stock go test, found none in\n%s", e.transcript)
		}
		left = notStarted
	}
	return j
}

// runStock returns "pass" or "fail" by the names of packages. -o keeps go test from linking the same binaries again, and -count
// from using its cache.
func (m *module) runStock(flags commandLine, packages []*testPackage) (execution, map[string]string) {
	command := []string{"go", "test", "-json", "-o", filepath.Join(m.scratch, "stock") + "/"}
	if !strings.Contains(strings.Join(flags.goFlags, " "), "-count") {
		command = append(command, "-count=1")
	}
	e := m.execute(flags, append(command, flags.arguments(packages)...))
	results := map[string]string{}
	for line := range strings.Lines(e.stdout) {
		var event struct{ Action, Package, Test, FailedBuild string }
		if err := json.Unmarshal([]byte(line), &event); err != nil || event.FailedBuild != "" {
			m.t.Fatalf("expected packages that build, found %s in\n%s", line, e.transcript)
		}
		if event.Test == "" && slices.Contains([]string{"pass", "fail"}, event.Action) {
			results[path.Base(event.Package)] = event.Action
		}
	}
	return e, results
}
