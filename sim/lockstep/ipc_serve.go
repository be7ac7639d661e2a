package lockstep

import (
	"cmp"
	"crypto/fips140"
	"errors"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"
)

// The file descriptors of the pipes that a child inherits.
const (
	fdFromParent = 3
	fdToParent   = 4
)

// envChild is set in a process that was started as a child.
const envChild = "VMREPLAY_CHILD"

// IsChild reports whether this process was started to call Serve.
func IsChild() bool { return os.Getenv(envChild) != "" }

// Serve runs the programs for the parent process that started this test binary, one run after
// another, until the parent closes its pipe. It is the body of the only test in a binding, the test
// file that starts a user's controller. Under a plain go test there is no parent, so the test is
// skipped.
func Serve(t *testing.T, programs map[string]Program) {
	t.Helper()
	if !IsChild() {
		t.Skip("this test is a vmreplay binding; run it with: vmreplay run --tree DIR --package PKG --binding FILE")
	}
	resetKubernetesGlobals()
	reportRecoveredPanics()
	if err := serve(t, connectToParent(), programs); err != nil {
		t.Fatal(err)
	}
	if reportsVisits {
		syscall.Exit(0) // a debugger's user should see neither the test's verdict nor the pod's hooks at exit
	}
}

// connectToParent opens the pipes that a child inherits, and ties the child's life to that of its parent.
func connectToParent() *wire {
	if runtime.GOOS != "linux" {
		go watchParent()
	}
	// A program that the controller starts must not keep the pipes open.
	syscall.CloseOnExec(fdFromParent)
	syscall.CloseOnExec(fdToParent)
	return newWire(newFastPipe(os.NewFile(fdFromParent, "from parent")), newFastPipe(os.NewFile(fdToParent, "to parent")))
}

// maxFileSize is far more than a controller writes to a file in one run.
const maxFileSize = 1 << 30

// errFIPS refuses FIPS mode, whose entropy source measures the jitter of the clock. Virtual time has no jitter, and the jitter
// of the real clock does not repeat.
var errFIPS = errors.New("expected FIPS mode to be off, because its random bytes come from the jitter of the real clock and no run would repeat, " +
	"found it on: set GODEBUG=fips140=off, or remove GOFIPS140 and the setting fips140")

func serve(t *testing.T, w *wire, programs map[string]Program) error {
	if fips140.Enabled() {
		return errFIPS
	}
	// A program that would fill the disk gets a "file too large" error instead. A suite has no limit, as under go test.
	if !servesSuite {
		_ = syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: maxFileSize, Max: maxFileSize})
	}
	names := slices.Sorted(maps.Keys(programs))
	if err := w.send(&frame{Hello: &hello{Protocol: protocol, Programs: names, Env: podEnv}}); err != nil {
		return err
	}
	for {
		f, err := w.receive()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if f.Begin == nil {
			return errors.New("lockstep: expected a frame that begins a run, found another")
		}
		finishProfile, err := profileRun()
		if err != nil {
			return err
		}
		report, err := runBubble(w, f.Begin, Options{T: t, Programs: programs})
		if err := cmp.Or(err, finishProfile()); err != nil {
			return err
		}
		report.Branches = takeBranches()
		if mainStarted {
			report.Leaks = nil
		}
		if err := w.send(&frame{End: &report}); err != nil {
			return err
		}
		if report.Hung != "" || mainStarted {
			// Exit, so that this run's leftovers cannot affect the next one; the parent starts a
			// new child. For leaked goroutines, the parent decides whether to reuse the child.
			return nil
		}
	}
}

// runBubble executes a run whose engine is at the other end of a link. The error comes from the
// link.
func runBubble(l link, b *begin, o Options) (Report, error) {
	findTimers(o.T)
	o.Stuck, o.Seed, o.Chances, o.Callers, o.joinAt, o.engineIsRemote = b.Stuck, b.Seed, b.Chances, b.Callers, b.At, true
	engine := &remoteEngine{link: l}
	if o.kubeOnly {
		engine.silent = queueHeartbeat
	}
	report := Run(func(time.Time) Engine { return engine }, o)
	return report, engine.err
}
