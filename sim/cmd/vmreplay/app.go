package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"testing"

	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// Exit codes.
const (
	exitOK           = 0 // every run went as expected, or a search found nothing new
	exitFailed       = 1 // a run did not go as expected, or a search found something new
	exitBadInput     = 2 // bad input or usage
	exitInconclusive = 3 // a run hung or was nondeterministic
)

// An app holds the state of one invocation.
type app struct {
	t              *testing.T
	out, err       io.Writer
	quiet, verbose bool
	reportSpecs    []string // the values of --report
	deprecations   scenario.Deprecations
	uses           isolation.UsageLog
	profiler       profiler

	// flags holds the flags and arguments of the command that runs.
	flags *pflag.FlagSet
	// stderr is the standard error of the process, which receives the progress of builds even in tests.
	stderr  io.Writer
	pulse   *pulse
	screen  *render.Screen // nil unless the command takes an operator
	scratch *diskcache.Scratch
	signals signalState
	// exiting is held by whichever goroutine ends the process.
	exiting sync.Mutex
}

// An exit is an error that sets the exit code and prints nothing.
type exit int

// exitFor returns the exit for a verdict, or nil for exit code 0.
func exitFor(v replay.Verdict) error {
	switch v {
	case replay.Failed:
		return exit(exitFailed)
	case replay.Inconclusive:
		return exit(exitInconclusive)
	}
	return nil
}

func (e exit) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// main runs the command line and returns the exit code.
func (a *app) main(args []string) int {
	out := &output{Writer: a.out}
	a.out, a.stderr = out, os.Stderr
	root := a.root()
	root.SetArgs(append([]string{}, args...)) // nil would mean the arguments of the process
	err := root.Execute()
	if unwritten := a.profiler.finish(); unwritten != nil {
		fmt.Fprintln(a.err, "--profile:", unwritten)
	}
	a.pulse.stop()
	a.deprecations.Flush()
	a.reportUses()
	var code exit
	finished := err == nil || errors.As(err, &code)
	switch {
	case finished && out.failed != nil:
		err = out.failed
	case finished:
		return int(code)
	case a.signals.interrupted.Load() && !a.responds(finish): // the signal has killed git or a build
		fmt.Fprintln(a.err, "interrupted")
		return exitInconclusive
	}
	if a.screen != nil {
		a.screen.Reveal()
	}
	a.fail(diskcache.ExplainMissingTempDir(err))
	return exitBadInput
}
