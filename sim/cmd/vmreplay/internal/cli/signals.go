package cli

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A response is what the process does at its first signal. The second signal always ends it at once.
type response int32

const (
	// dieAtOnce is for a command that has no results to save.
	dieAtOnce response = iota
	// windDown lets the command stop by itself, but not for long.
	windDown
	// EndNormally is like windDown, for a command that runs until the user stops it. Such a command loses no results if it is late.
	EndNormally
	// Finish waits for the command, which is writing its results.
	Finish
	// LeaveToCommand ignores every signal, because the command passes them on to a debugger or another program.
	LeaveToCommand
)

// A command that winds down is ended after windDownTime if it has also used windDownCPU, and otherwise after
// windDownLimit. A loaded machine is slow, and must not lose its results for that.
const (
	windDownTime  = 2500 * time.Millisecond
	windDownCPU   = 2 * time.Second
	windDownLimit = 20 * time.Second
)

// signalState is what an invocation knows about signals.
type signalState struct {
	response atomic.Int32
	// interrupted is set when a signal has ended the context of untilSignal.
	interrupted atomic.Bool
}

// OnSignal sets what the process does at its first signal.
func (a *App) OnSignal(r response) { a.signals.response.Store(int32(r)) }

func (a *App) responds(r response) bool { return response(a.signals.response.Load()) == r }

// UntilSignal returns a context that the first SIGINT or SIGTERM ends, in the stages of package stop.
func (a *App) UntilSignal() (_ context.Context, release func()) {
	received := make(chan os.Signal, 1)
	signal.Notify(received, os.Interrupt, syscall.SIGTERM)
	a.OnSignal(windDown)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer signal.Stop(received)
		select {
		case <-received:
			a.signals.interrupted.Store(true)
			cancel()
		case <-ctx.Done():
		}
	}()
	go a.cancelAtRefusal(ctx, cancel)
	return stop.AtSignal(ctx), cancel
}

// guardProcess ends the process after a signal if the command does not, and leaves neither a child nor a temporary file.
func (a *App) guardProcess() {
	received := make(chan os.Signal, 2)
	signal.Notify(received, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		signal.Notify(received, syscall.SIGHUP)
	}
	go func() {
		first := <-received
		for a.responds(LeaveToCommand) {
			first = <-received
		}
		overdue := !a.responds(dieAtOnce) && first != syscall.SIGHUP && a.awaitWindDown(received)
		a.exiting.Lock() // never unlocked: the command must not exit with an error about the children that die here
		proctree.KillChildren()
		a.Scratch.Remove()
		if overdue && a.responds(EndNormally) {
			os.Exit(verdict.Passed.Code().Int())
		}
		if overdue {
			fmt.Fprintln(a.stderr, "\ninterrupted: the command did not stop in time, so its results are only those above")
			os.Exit(verdict.Unfinished.Code().Int())
		}
		// A shell ends its script only if the command has died of the signal.
		signal.Reset(first)
		_ = syscall.Kill(os.Getpid(), first.(syscall.Signal))
		time.Sleep(100 * time.Millisecond) // the process was started with this signal ignored
		os.Exit(verdict.Signaled(int(first.(syscall.Signal))).Int())
	}()
}

// awaitWindDown returns at the next signal, or when the command is overdue.
func (a *App) awaitWindDown(received <-chan os.Signal) (overdue bool) {
	began, used := time.Now(), cpuTime()
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case <-received:
			return false
		case <-ticker.C:
		}
		took := time.Since(began)
		hasLimit := a.responds(windDown) || a.responds(EndNormally)
		keepsWorking := took > windDownTime && cpuTime()-used > windDownCPU
		isLate := keepsWorking || took > windDownLimit
		if hasLimit && isLate {
			return true
		}
	}
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for bad arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
