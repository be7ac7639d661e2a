package cli

import (
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// An App holds the state of one invocation.
type App struct {
	T              *testing.T
	Out, Err       io.Writer
	Quiet, Verbose bool
	ReportSpecs    []string // the values of --report
	Deprecations   scenariofiles.Deprecations
	Uses           isolation.UsageLog
	Profiler       profiler

	// Record holds what the command has planned, and the results. It decides the exit code.
	Record verdict.Record
	// relayed is the exit code of the program for which the command stands in, or nil.
	relayed *verdict.Code
	// IsPlainTest reports that the record is that of vmreplay test without a search.
	IsPlainTest bool
	// Extent, if set, is the share of its plan that a search has tried, such as "40% of the planned faults".
	Extent string
	// Published is nil until the report files are written.
	Published *publication

	// flags holds the flags and arguments of the command that runs.
	flags *pflag.FlagSet
	// stderr is the standard error of the process, which receives the progress of builds even in tests.
	stderr  io.Writer
	Pulse   *terminal.Pulse
	Screen  *render.Screen // nil unless the command takes an operator
	Scratch *diskcache.Scratch
	signals signalState
	// exiting is held by whichever goroutine ends the process.
	exiting sync.Mutex
}

// Execute runs the command, and returns the exit code. newRoot builds the commands and sets the arguments, once the streams are ready.
func (a *App) Execute(newRoot func() *cobra.Command) int {
	out := &terminal.Output{Writer: a.Out}
	a.Out, a.stderr = out, os.Stderr
	defer keepConsent()()
	root := newRoot()
	c, err := root.ExecuteC()
	if unwritten := a.Profiler.finish(); unwritten != nil {
		fmt.Fprintln(a.Err, "--profile:", unwritten)
	}
	a.Pulse.Stop()
	a.Deprecations.Flush()
	refusal := a.Uses.Refusal()
	a.reportUses()
	switch {
	case refusal != "":
		a.endWithoutVerdict(refusal)
	case err == nil && out.Failed != nil:
		a.reject(out.Failed)
	case err == nil:
	case a.signals.interrupted.Load() && !a.responds(Finish): // the signal has killed git or a build
		fmt.Fprintln(a.Err, "interrupted")
		a.Record.Set(WholeCommand, verdict.Unfinished, "interrupted")
	default:
		a.reject(err)
	}
	code := a.ExitCode(c)
	if code != verdict.Passed.Code() && a.relayed == nil {
		a.reportFailure()
	}
	a.sayVerdict(c)
	return code.Int()
}

// reject prints the error that has ended the command, and records it as bad input.
func (a *App) reject(err error) {
	if a.Screen != nil {
		a.Screen.Reveal()
	}
	err = diskcache.ExplainMissingTempDir(err)
	a.Fail(err)
	a.Record.Set(WholeCommand, verdict.Rejected, err.Error())
}

// Prepare runs before every command. It rejects a bad limit of the cache here, because a search would otherwise
// report it for each scenario.
func (a *App) Prepare(c *cobra.Command, args []string) error {
	a.flags = c.Flags()
	if _, err := diskcache.Limit(); err != nil {
		return err
	}
	if err := a.Profiler.start(); err != nil {
		return err
	}
	switch name := c.Name(); {
	case name == "serve" || c.Parent() != nil && c.Parent().Name() == "serve":
		a.OnSignal(LeaveToCommand)
	case c.Hidden || name == "watch" || slices.Contains(args, "-"): // these wait for input
	case name == "test": // the output is that of go test
	default:
		a.watchOutput(c.Flags().Lookup("main") != nil) // a log needs it only for the commands that take an operator
	}
	return a.acceptOldNames(c, args)
}
