package testcmd

import (
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// GoTestCommand is the command that package replaytest starts from a Go test.
func GoTestCommand(a *cli.App) *cobra.Command {
	t := explore.ScenarioTest{T: a.T, Inputs: a.Out, Log: a.Err}
	var worker bool
	c := &cobra.Command{
		Use:    explore.TestCommand + " SCENARIO -- COMMAND",
		Hidden: true,
		Args:   cobra.MinimumNArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			if t.Argv = args[1:]; worker {
				a.Relay(0) // the parent process judges the runs
				return t.Serve(os.Stdin, a.Out)
			}
			go func() { // exit when the test does
				_, _ = io.Copy(io.Discard, os.Stdin)
				os.Exit(verdict.Unfinished.Code().Int())
			}()
			result, err := t.Run(args[0])
			a.Record.Set(verdict.Item{Kind: verdict.Scenario, Name: args[0]}, result, "")
			return err
		},
	}
	c.Flags().IntVar(&t.Budget, "orders", 0, "the number of schedules to search")
	c.Flags().StringVar(&t.Replay, "again", "", "the command that replays SCENARIO")
	c.Flags().BoolVar(&t.Verbose, "verbose", false, "print the timeline of a failing run")
	c.Flags().BoolVar(&worker, "worker", false, "run schedules for another process's search; COMMAND is built with the patched runtime")
	return c
}
