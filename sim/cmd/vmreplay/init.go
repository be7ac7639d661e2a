package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/initcmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func initCommand(a *cli.App) *cobra.Command {
	o := tryOptions(a)
	var folder, branch string
	var onlySuites, noRun bool
	c := &cobra.Command{
		Use:   "init [DIR] [-- ARGS]",
		Short: "set up an operator's repository for CI: a workflow, " + project.Name + ", scenarios and a baseline",
		Long: `init discovers and builds the operator as try does, and runs each generated scenario
without faults to learn its checks. It writes ` + project.Name + `, the scenarios, an empty
baseline and, for your review, vmreplay.guesses.yaml, and a workflow in .github/workflows. After
that, no command needs a flag in the repository. It then runs the scenarios that it wrote, and
exits with 1 if one fails, or with 2 if the operator does not start.

With --suites, or in a module without a main function, init writes only a workflow. That
runs the envtest suites, through your own make target if there is one, fails a pull request
for the races that it adds, and searches all tests every night. init then runs the suites
once as that workflow does, in a temporary copy, and exits with the code of that run.

Run it again whenever the operator changes on purpose. It updates what it generated and
keeps everything that you edited. Arguments after "--" are passed to the operator.
See docs/guides/ci.md.`,
		Example: `  vmreplay init
  vmreplay init --suites
  vmreplay init ~/widget-operator --main cmd/manager`,
	}
	takesOperator(c, o, &o.Dir, func() error {
		if !filepath.IsLocal(folder) {
			return fmt.Errorf("--folder: expected a folder of the repository, found %q", folder)
		}
		if err := cli.Positive("--budget", o.Search.Options.Budget); err != nil {
			return err
		}
		a.CalmScreen(c.Name(), a.Out, o)
		ctx, stop := a.UntilSignal()
		defer stop()
		if flag := cli.OtherFlag(c, []string{"suites", "branch", "no-run", "verbose"}); onlySuites && flag != "" {
			return fmt.Errorf("--suites: expected no flag about the operator, found --%s: remove one of the two", flag)
		}
		for _, flag := range []string{"branch", "no-run"} {
			if c.Flags().Changed(flag) && !onlySuites {
				return fmt.Errorf("--%s: expected --suites with this flag, found none", flag)
			}
		}
		setup, failed, err := initialize(ctx, o, folder, branch, onlySuites)
		if ctx.Err() != nil {
			return a.Interrupted("run vmreplay init again")
		}
		if err != nil {
			return err
		}
		if len(failed) > 0 {
			var table strings.Builder
			if err := a.Table(&table, failed); err != nil {
				return err
			}
			a.Screen.Close("\n" + table.String())
			fmt.Fprintln(a.Err, "the files are written, but these scenarios do not pass: fix the operator or answer its question, and run vmreplay init again")
			replay.RecordResults(&a.Record, failed...)
			return nil
		}
		if err := setup.WriteWorkflow(); err != nil {
			return err
		}
		a.Screen.Close("\n" + setup.Instructions())
		if setup.Gate == "" || noRun {
			return nil
		}
		return rehearse(ctx, a, setup)
	})
	c.Flags().StringVar(&folder, "folder", "vmreplay", "the folder of the repository for scenarios, findings and the baseline")
	c.Flags().IntVar(&o.Search.Options.Budget, "budget", campaign.DefaultBudget, "the number of schedules per scenario in the workflow")
	c.Flags().BoolVar(&onlySuites, "suites", false, "set up only the envtest suites, and do not build or run the operator")
	c.Flags().StringVar(&branch, "branch", "", "with --suites: the branch that the module's pull requests go to (default: the default branch)")
	c.Flags().BoolVar(&noRun, "no-run", false, "with --suites: only write the workflow, and do not run the suites")
	c.Flags().BoolVarP(&a.Verbose, "verbose", "v", false, "also print each scenario and every guess")
	return c
}

// rehearse runs the suites as the workflow will, and makes the result of that run the result of init.
func rehearse(ctx context.Context, a *cli.App, setup *initcmd.InitSetup) error {
	a.Pulse.Stop() // the run shows its own progress
	code, err := setup.Rehearse(ctx, a.Scratch.UserEnviron(), a.Err)
	if ctx.Err() != nil {
		return a.Interrupted("the workflow is in place, but its command is not tried")
	}
	if err != nil || code == 0 {
		return err
	}
	result := verdict.Unfinished
	for _, known := range []verdict.ItemResult{verdict.Failed, verdict.Rejected} {
		if known.Code().Int() == code {
			result = known
		}
	}
	a.Record.Set(cli.WholeCommand, result, "the workflow's command does not pass")
	return nil
}

// initialize sets up the operator. It sets up only the suites if the user asks for that, or if the module has no operator.
func initialize(ctx context.Context, o *pipeline.Options, folder, branch string, onlySuites bool) (_ *initcmd.InitSetup, failed []report.Result, _ error) {
	if onlySuites {
		setup, err := initcmd.InitSuites(ctx, o.Dir, branch)
		return setup, nil, err
	}
	setup, failed, err := initcmd.Init(ctx, o, folder)
	if !errors.Is(err, discover.ErrNoProgram) {
		return setup, failed, err
	}
	if suites, lacking := initcmd.InitSuites(ctx, o.Dir, ""); lacking == nil {
		return suites, nil, nil
	}
	return nil, nil, err
}
