package main

import (
	"fmt"
	"io"
	"os"
	"sync"
	"testing"

	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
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

	// record holds what the command has planned, and the results. It decides the exit code.
	record verdict.Record
	// relayed is the exit code of the program for which the command stands in, or nil.
	relayed *verdict.Code
	// isPlainTest reports that the record is that of vmreplay test without a search.
	isPlainTest bool
	// published is nil until the report files are written.
	published *publication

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

// main runs the command line and returns the exit code.
func (a *app) main(args []string) int {
	out := &output{Writer: a.out}
	a.out, a.stderr = out, os.Stderr
	defer keepConsent()()
	root := a.root()
	root.SetArgs(withBareSave(root, args))
	c, err := root.ExecuteC()
	if unwritten := a.profiler.finish(); unwritten != nil {
		fmt.Fprintln(a.err, "--profile:", unwritten)
	}
	a.pulse.stop()
	a.deprecations.Flush()
	refusal := a.uses.Refusal()
	a.reportUses()
	switch {
	case refusal != "":
		a.endWithoutVerdict(refusal)
	case err == nil && out.failed != nil:
		a.reject(out.failed)
	case err == nil:
	case a.signals.interrupted.Load() && !a.responds(finish): // the signal has killed git or a build
		fmt.Fprintln(a.err, "interrupted")
		a.record.Set(wholeCommand, verdict.Unfinished, "interrupted")
	default:
		a.reject(err)
	}
	code := a.exitCode(c)
	if code != verdict.Passed.Code() && a.relayed == nil {
		a.reportFailure()
	}
	a.sayVerdict(c)
	return code.Int()
}

// reject prints the error that has ended the command, and records it as bad input.
func (a *app) reject(err error) {
	if a.screen != nil {
		a.screen.Reveal()
	}
	err = diskcache.ExplainMissingTempDir(err)
	a.fail(err)
	a.record.Set(wholeCommand, verdict.Rejected, err.Error())
}
