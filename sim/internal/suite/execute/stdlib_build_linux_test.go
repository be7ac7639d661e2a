package execute

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A stdPackage is the import path of a package of the installed toolchain.
type stdPackage string

func installedGoroot(tb testing.TB) string {
	return strings.TrimSpace(mustRun(tb, exec.Command("go", "env", "GOROOT")))
}

func mustRun(tb testing.TB, cmd *exec.Cmd) string {
	tb.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		tb.Fatalf("%v: %v\n%s", cmd, err, out)
	}
	return string(out)
}

// patchedPackages returns the packages with a patched file, and those that mainly expose patched code of the runtime.
func patchedPackages(tb testing.TB) []stdPackage {
	root := installedGoroot(tb)
	files, err := goruntime.Files(root)
	if err != nil {
		tb.Fatal(err)
	}
	all := map[stdPackage]bool{"sync": true, "time": true, "testing/synctest": true, "internal/synctest": true}
	for file := range files {
		all[stdPackage(strings.TrimPrefix(filepath.Dir(file), root+"/src/"))] = true
	}
	return slices.Sorted(maps.Keys(all))
}

// A stdBinary is the test binary of a stdPackage.
type stdBinary struct{ path, dir string }

func (p stdPackage) newBinary(tb testing.TB) stdBinary {
	return stdBinary{
		path: filepath.Join(tb.TempDir(), path.Base(string(p))+".test"),
		dir:  filepath.Join(installedGoroot(tb), "src", string(p)),
	}
}

// stdModule is where both binaries are built, because the go line of a module decides the defaults of GODEBUG.
const stdModule = "../../../../fixtures/examples/suite"

func (p stdPackage) buildStock(tb testing.TB) stdBinary {
	b := p.newBinary(tb)
	mustRun(tb, exec.Command("go", "test", "-C", stdModule, "-c", "-vet=off", "-ldflags=-s -w", "-o", b.path, string(p)))
	return b
}

// buildPatched builds the tests as vmreplay test builds a suite.
func (p stdPackage) buildPatched(tb testing.TB) stdBinary {
	library, err := suite.Library()
	if err != nil {
		tb.Fatal(err)
	}
	builder, err := build.Open(gocmd.Options{Dir: stdModule, Package: "."})
	if err != nil {
		tb.Fatal(err)
	}
	b := p.newBinary(tb)
	if err := builder.Suite(build.SuiteTests{Packages: []string{string(p)}, Library: library}, b.path); err != nil {
		tb.Fatal(err)
	}
	return b
}

// simulate runs the binary as a suite, and returns the result with the output.
func (b stdBinary) simulate(tb testing.TB, args ...string) (*suite.SuiteResult, string) {
	var out bytes.Buffer
	result, err := Run(tb.Context(), nil, suite.Invocation{
		Options: suite.Options{Seed: 1, Start: time.Now(), Stuck: 10 * time.Second},
		Binary:  b.path, Dir: b.dir, Args: args, Stdout: &out, Stderr: &out,
	})
	if err != nil {
		tb.Fatal(err)
	}
	return result, out.String()
}

// launcherArgument makes this test binary raise the loopback interface, and then become the program that follows.
const launcherArgument = "with-loopback"

// command runs the binary outside the simulation, in a network that has only a loopback interface.
func (b stdBinary) command(tb testing.TB, args ...string) *exec.Cmd {
	if isolatedProcess() == nil {
		tb.Fatal("expected permission to create a network namespace for Go's tests, found none: allow user namespaces")
	}
	cmd := exec.CommandContext(tb.Context(), "/proc/self/exe", slices.Concat([]string{launcherArgument, b.path}, args)...)
	cmd.Dir = b.dir
	cmd.SysProcAttr = isolatedProcess()
	cmd.WaitDelay = time.Second
	return cmd
}

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == launcherArgument {
		panic(launchWithLoopback(os.Args[2:]))
	}
	m.Run()
}

func launchWithLoopback(args []string) error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request); err != nil {
		return err
	}
	return syscall.Exec(args[0], args, os.Environ())
}
