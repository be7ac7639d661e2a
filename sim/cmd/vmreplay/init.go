package main

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
	"github.com/vmreplay/vmreplay/sim/project"
)

func (a *app) initCommand() *cobra.Command {
	o := a.tryOptions()
	var folder string
	c := &cobra.Command{
		Use:   "init [DIR] [-- ARGS]",
		Short: "set up an operator's repository for CI: " + project.Name + ", scenarios and a baseline",
		Long: `init discovers and builds the operator as try does, and runs each generated scenario
without faults to learn its checks. It writes ` + project.Name + `, the scenarios, an empty
baseline and, for your review, vmreplay.guesses.yaml, and prints a GitHub workflow. After
that, no command needs a flag in the repository. It then runs the scenarios that it wrote, and
exits with 1 if one fails, or with 2 if the operator does not start.

Run it again whenever the operator changes on purpose. It updates what it generated and
keeps everything that you edited. Arguments after "--" are passed to the operator.
See docs/guides/ci.md.`,
		Example: `  vmreplay init
  vmreplay init ~/widget-operator --main cmd/manager`,
	}
	takesOperator(c, o, &o.Dir, func() error {
		if !filepath.IsLocal(folder) {
			return fmt.Errorf("--folder: expected a folder of the repository, found %q", folder)
		}
		if err := positive("--budget", o.Search.Options.Budget); err != nil {
			return err
		}
		a.calmScreen(c.Name(), a.out, o)
		ctx, stop := a.untilSignal()
		defer stop()
		setup, failed, err := command.Init(ctx, o, folder)
		if ctx.Err() != nil {
			return a.interrupted("run vmreplay init again")
		}
		if err != nil {
			return err
		}
		if len(failed) > 0 {
			var table strings.Builder
			if err := a.table(&table, failed); err != nil {
				return err
			}
			a.screen.Close("\n" + table.String())
			fmt.Fprintln(a.err, "the files are written, but these scenarios do not pass: fix the operator or answer its question, and run vmreplay init again")
			replay.RecordResults(&a.record, failed...)
			return nil
		}
		a.screen.Close("\n" + setup.Instructions())
		return nil
	})
	c.Flags().StringVar(&folder, "folder", "vmreplay", "the folder of the repository for scenarios, findings and the baseline")
	c.Flags().IntVar(&o.Search.Options.Budget, "budget", campaign.DefaultBudget, "the number of schedules per scenario in the printed workflow")
	c.Flags().BoolVarP(&a.verbose, "verbose", "v", false, "also print each scenario and every guess")
	return c
}
