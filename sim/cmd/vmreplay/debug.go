package main

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/debug"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func debugCommand(a *cli.App) *cobra.Command {
	o := debug.Options{T: a.T}
	c := &cobra.Command{
		Use:   "debug FINDING | TRACE",
		Short: "replay a finding under Delve, and stop in the reconcile that went wrong",
		Long: `debug replays a finding under Delve (dlv, which must be on the PATH) and stops at the
start of the reconcile that went wrong. FINDING is a finding's ID or a scenario file.
For the finding of a suite, it stops where the operation that is the cause returns.
For the TRACE that vmreplay test has printed, it stops in the first failed test or in --test.

Virtual time and the watchdogs stand still while the controller is stopped. The run has the
same hash as without a debugger; if not, debug says so and exits with code 3.`,
		Example: `  vmreplay debug 3f9a12c4
  vmreplay debug 3f9a12c4 --at 57
  vmreplay debug 3f9a12c4 --at 'operator: create Job default/sample-4 #1'
  vmreplay debug 3f9a12c4 --listen 127.0.0.1:2345`,
		Args:              cmdline.ExactlyOne(cmdline.AFinding),
		ValidArgsFunction: cmdline.CompleteScenarios,
		RunE: func(_ *cobra.Command, args []string) error {
			paths, err := scenarioFiles(a, &o.Selection, args)
			if err != nil {
				return err
			}
			o.Path = paths[0]
			r, err := debug.Prepare(o)
			if err != nil {
				return err
			}
			defer r.Close()
			return debugScenario(a, r)
		},
	}
	a.SelectionFlags(c.Flags(), &o.Selection, &o.Seed)
	a.TreeFlags(c, &o.Selection)
	c.Flags().StringVar(&o.At, "at", "", "stop right after this step instead: its number or its decision point (see: vmreplay show --steps --points)")
	c.Flags().StringVar(&o.Listen, "listen", "", "serve VS Code or GoLand on this loopback address, such as 127.0.0.1:2345, instead of starting Delve's prompt")
	cmdline.CompleteSelection(c)
	testcmd.TakesSaved(a, c, &o.Selection, testcmd.SuiteCommand{
		Flags: []string{"at", "listen"},
		Race: func(f testcmd.NamedRace) error {
			return debugSuite(a, func(ctx context.Context) (*debug.Replay, error) {
				return debug.PrepareRace(ctx, o, f.RaceFile, f.Build)
			})
		},
		Test: func(test *plainrun.ChosenTest, build launch.Options) error {
			return debugSuite(a, func(ctx context.Context) (*debug.Replay, error) {
				return debug.PrepareTest(ctx, o, test, build)
			})
		},
	})
	return c
}

func debugSuite(a *cli.App, prepare func(context.Context) (*debug.Replay, error)) error {
	ctx, stop := a.UntilSignal()
	r, err := prepare(ctx)
	stop() // from here on, Ctrl-C is for Delve
	if err != nil {
		return err
	}
	defer r.Close()
	return debugScenario(a, r)
}

// debugScenario describes the stop, runs the session and compares its hash with that of the normal run.
func debugScenario(a *cli.App, r *debug.Replay) error {
	say := func(format string, args ...any) { fmt.Fprintln(a.Out, report.Printable(fmt.Sprintf(format, args...))) }
	for _, point := range r.Unapplied {
		fmt.Fprintln(a.Err, report.Printable("warning: the code has changed since the scenario was saved: the run no longer reaches its fault at "+point))
	}
	if r.Drift != "" {
		fmt.Fprintln(a.Err, report.Printable("warning: the run changes when the controller is built for a debugger: "+r.Drift))
	}
	say("Stopping %s.", r.Stop.Why)
	say("  Code   %s", r.Stop.Place)
	say("  Time   %s", timeline.Time(r.Stop.At))
	for _, step := range r.Stop.Faults {
		say("  Fault  %s", step)
	}
	a.Pulse.Stop()
	a.OnSignal(cli.LeaveToCommand)
	outcome, err := r.Debug(debug.Console{
		In: os.Stdin, Out: os.Stdout, Interactive: terminal.Of(os.Stdin) != nil,
		Listening: func(address string) { say("Connect your editor to Delve at %s. Ctrl-C ends the session.", address) },
	})
	switch {
	case err != nil:
		return err
	case !outcome.Finished:
		say("The session ended before the run did.")
	case outcome.Hash == r.Hash:
		say("The run ended with hash %016x, as it does without a debugger.", outcome.Hash)
	default:
		say("The run ended with hash %016x, and without a debugger with %016x. Setting a variable or calling a function changes a run.", outcome.Hash, r.Hash)
		a.Record.Set(cli.WholeCommand, verdict.Unreliable, "the run has changed under the debugger")
	}
	return nil
}
