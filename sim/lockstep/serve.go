package lockstep

import (
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"
)

// The pipes that a child inherits, as it sees them.
const (
	fdFromParent = 3
	fdToParent   = 4
)

// envChild tells a process that it was started as a child.
const envChild = "VMREPLAY_CHILD"

// IsChild says that this process was started to call Serve.
func IsChild() bool { return os.Getenv(envChild) != "" }

// Serve runs the programs in bubbles for the process that started this test
// binary, one run after the other, until that process closes its pipe. It is the
// body of the one test of a binding. Run by hand, under go test, the test is
// skipped: there is nobody to serve.
func Serve(t *testing.T, programs map[string]Program) {
	t.Helper()
	if !IsChild() {
		t.Skip("this test serves vmreplay, which starts it: vmreplay run --tree DIR --package PKG --binding FILE")
	}
	forgetOutside()
	// A program that the controller starts must not keep the pipes open.
	syscall.CloseOnExec(fdFromParent)
	syscall.CloseOnExec(fdToParent)
	w := newWire(newPrompt(os.NewFile(fdFromParent, "from parent")), newPrompt(os.NewFile(fdToParent, "to parent")))
	if err := serve(t, w, programs); err != nil {
		t.Fatal(err)
	}
}

// largestFile is more than a controller writes in a run.
const largestFile = 1 << 30

func serve(t *testing.T, w *wire, programs map[string]Program) error {
	// Who would fill the disk is told that his file is too large.
	_ = syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: largestFile, Max: largestFile})
	names := slices.Sorted(maps.Keys(programs))
	if err := w.send(&frame{Hello: &hello{Protocol: protocol, Programs: names, Env: inherited}}); err != nil {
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
		report, err := perform(w, f.Begin, Options{T: t, Programs: programs})
		if err != nil {
			return err
		}
		report.Branches = endBranches()
		if mainBegan {
			report.Leaks = nil
		}
		if err := w.send(&frame{End: &report}); err != nil {
			return err
		}
		if report.Hung != "" || mainBegan {
			// What the run left behind must not meet the next one: the parent
			// starts another child for it. Of goroutines that stay, the parent decides.
			return nil
		}
	}
}

// perform makes the run of a bubble whose engine is at the other end of a link. The error is
// the link's.
func perform(l link, b *begin, o Options) (Report, error) {
	findTimers(o.T)
	o.Stuck, o.Seed, o.Chances, o.Callers, o.joins, o.asks = b.Stuck, b.Seed, b.Chances, b.Callers, b.At, true
	asking := &asking{link: l}
	report := Run(func(time.Time) Engine { return asking }, o)
	return report, asking.err
}
