package bubble

import (
	"cmp"
	"crypto/fips140"
	"errors"
	"io"
	"maps"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// Serve runs the programs for the parent process that started this test binary, one run after
// another, until the parent closes its pipe. It is the body of the only test in a binding, the test
// file that starts a user's controller. Under a plain go test there is no parent, so the test is
// skipped.
func Serve(t *testing.T, programs map[string]agent.Program) {
	t.Helper()
	if !self.IsChild() {
		t.Skip("this test is a vmreplay binding; run it with: vmreplay run --tree DIR --package PKG --binding FILE")
	}
	resetKubernetesGlobals()
	ReportRecoveredPanics()
	if err := serve(t, ipc.ConnectToParent(), programs); err != nil {
		t.Fatal(err)
	}
	if reportsVisits || endsWithItsRun() {
		syscall.Exit(0) // the test's verdict and the usual exit would go through the pod's hooks, and a debugger's user would see them
	}
}

// maxFileSize is far more than a controller writes to a file in one run.
const maxFileSize = 1 << 30

// errFIPS refuses FIPS mode, whose entropy source measures the jitter of the clock. Virtual time has no jitter, and the jitter
// of the real clock does not repeat.
var errFIPS = errors.New("expected FIPS mode to be off, because its random bytes come from the jitter of the real clock and no run would repeat, " +
	"found it on: set GODEBUG=fips140=off, or remove GOFIPS140 and the setting fips140")

func serve(t *testing.T, w *ipc.Wire, programs map[string]agent.Program) error {
	if fips140.Enabled() {
		return errFIPS
	}
	// A program that would fill the disk gets a "file too large" error instead. A suite has no limit, as under go test.
	if !self.ServesSuite {
		_ = syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: maxFileSize, Max: maxFileSize})
	}
	names := slices.Sorted(maps.Keys(programs))
	hello := &ipc.Frame{Hello: &ipc.Hello{Protocol: ipc.Version, Programs: names, Env: self.PodEnv}}
	if err := w.Send(hello); err != nil {
		return err
	}
	for {
		begin, err := awaitBegin(w, hello)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		finishProfile, err := profileRun()
		if err != nil {
			return err
		}
		report, err := RunLinked(w, begin, Options{T: t, Programs: programs})
		if err := cmp.Or(err, finishProfile()); err != nil {
			return err
		}
		report.Branches = tracing.TakeBranches()
		if self.MainStarted {
			report.Leaks = nil
		}
		if err := w.Send(&ipc.Frame{End: &report}); err != nil {
			return err
		}
		if report.Hung != "" || self.MainStarted {
			// Exit, so that this run's leftovers cannot affect the next one; the parent starts a
			// new child. For leaked goroutines, the parent decides whether to reuse the child.
			return nil
		}
	}
}

// awaitBegin returns the frame that begins the next run. In a template it returns only in each copy, which sends hello first.
func awaitBegin(w *ipc.Wire, hello *ipc.Frame) (*ipc.Begin, error) {
	for {
		f, err := w.Receive()
		switch {
		case err != nil:
			return nil, err
		case f.Begin != nil:
			return f.Begin, nil
		case f.Fork == nil && f.Reap == nil:
			return nil, errors.New("lockstep: expected a frame that begins a run, found another")
		}
		isCopy, err := serveAsTemplate(w, f)
		if isCopy {
			err = w.Send(hello)
		}
		if err != nil {
			return nil, err
		}
	}
}

// endsWithItsRun reports whether this process exits as soon as it has reported its run. A main function can run only once, and
// nobody reads its leaks, so stopping its goroutines would only cost time. A binary that writes its coverage must end as usual.
func endsWithItsRun() bool {
	return self.MainStarted && !self.ServesSuite && testing.CoverMode() == ""
}

// RunLinked executes a run whose engine is at the other end of a link. The error comes from the
// link.
func RunLinked(l ipc.Link, b *ipc.Begin, o Options) (protocol.Report, error) {
	findTimers(o.T)
	o.Stuck, o.Seed, o.Chances, o.Callers, o.joinAt, o.engineIsRemote = b.Stuck, b.Seed, b.Chances, b.Callers, b.At, true
	engine := &remoteEngine{link: l}
	if o.KubeOnly {
		engine.silent = queueHeartbeat
	}
	report := Run(func(time.Time) protocol.Engine { return engine }, o)
	return report, engine.err
}
