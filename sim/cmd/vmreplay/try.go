package main

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

const tryHelp = `try finds bugs in an operator without any configuration. It discovers the program, its
installation, CRDs and samples in the repository, and runs the operator's own main function
against a simulated cluster. It sets and removes every field, deletes and edits children,
fails pods and nodes, and then injects faults. It reports each run whose end state depends
on the way to it, or that leaves objects behind, never converges, panics, or sends a
request that its roles deny.

If a kind stays blocked, try asks a question and prints the lines to put into vmreplay.yaml.
After vmreplay init, it also replays the saved findings and searches your own scenarios.
Only --save and --write change the repository. Arguments after "--" are passed to the
operator. See docs/start/try.md, and docs/guides/ci.md#sharding for --shard and bundles.

` + cli.SearchExitCodes + coverageExitCodes

const historiesUsage = "the number of runs without faults for each kind (default: five times --budget)"

func tryCommand(a *cli.App) *cobra.Command {
	o := tryOptions(a)
	var format, shard string
	c := &cobra.Command{
		Use:   "try [DIR | BUNDLE] [-- ARGS]",
		Short: "find bugs in an operator's repository, without any configuration",
		Long:  tryHelp,
		Example: `  vmreplay try
  vmreplay try ~/widget-operator --main cmd/manager --save
  vmreplay try --kind ScheduledBackup -- --provider=fake
  vmreplay try --baseline vmreplay/baseline.yaml --format summary`,
	}
	takesOperator(c, o, &o.Dir, func() error {
		if c.Flags().Changed("shard") {
			return tryShard(a, c, o, shard)
		}
		if c.Flags().Changed("scenario") && len(o.Scenarios) == 0 {
			return errors.New("--scenario: expected a name, found none: leave the flag out to search every scenario")
		}
		return searchOperator(a, c, o, format, command.Try)
	})
	c.Flags().StringVar(&shard, "shard", "", cli.ShardUsage)
	cli.SaveFlag(c, o.Search)
	scenarioFlag(c, o)
	tryResultFlags(c, o)
	c.Flags().BoolVar(&o.UnusedPermissions, "unused-permissions", false, "list the permissions of the installation's roles that no run without faults used")
	a.SearchFlags(c, o.Search, campaign.DefaultBudget, &format)
	cli.BaselineFlags(c, o.Search)
	cli.ResumeFlag(c, o.Search)
	c.Flags().IntVar(&o.Search.Histories, "histories", 0, historiesUsage)
	c.Flags().Uint64Var(&o.Search.Seed, "seed", 1, "the seed of all randomness in the search and its runs; 0 counts as 1")
	c.Flags().Lookup("for").Usage = "stop after this time, not counting the build; without --budget, search until then"
	a.VerbosityFlags(c.Flags(), "do not print progress or the names of written files", cli.VerboseOperator)
	return c
}

// tryResultFlags adds the flags that try and merge share, and explore lacks.
func tryResultFlags(c *cobra.Command, o *pipeline.Options) {
	c.Flags().StringVar(&o.Keep, "keep", "", "save the generated scenarios and the findings in this folder; files that you edited are kept")
	cli.FailOnFlag(c, o.Search, true)
	coverageFlags(c.Flags(), o)
	upgradeFromFlag(c, o)
}

func scenarioFlag(c *cobra.Command, o *pipeline.Options) {
	c.Flags().StringSliceVar(&o.Scenarios, "scenario", nil,
		"create each sample, and search only the scenarios with these `names`, such as widget-deleted; no histories unless --histories is given")
}

func upgradeFromFlag(c *cobra.Command, o *pipeline.Options) {
	c.Flags().StringVar(&o.Upgrade.From, "upgrade-from", "", "the git `revision` to test an upgrade from, or "+pipeline.NoUpgrade+" (default: the last release tag)")
}

func tryOptions(a *cli.App) *pipeline.Options {
	o := &pipeline.Options{Search: &explore.Session{T: a.T, Meter: a.Meter(false)}}
	o.Search.Selection.Trees.Isolation = isolation.Settings{Programs: isolation.Isolated, Log: &a.Uses}
	return o
}

// takesOperator makes a command take one optional argument, the flags that correct discovery, and
// the operator's own arguments after "--".
func takesOperator(c *cobra.Command, o *pipeline.Options, argument *string, run func() error) {
	c.RunE = func(c *cobra.Command, args []string) error {
		if dash := c.ArgsLenAtDash(); dash >= 0 {
			args, o.Choice.Args = args[:dash], args[dash:]
		}
		if err := cobra.MaximumNArgs(1)(c, args); err != nil {
			return err
		}
		*argument = strings.Join(args, "")
		return run()
	}
	discoveryFlags(c.Flags(), o)
}

// discoveryFlags adds the flags that correct discovery.
func discoveryFlags(f *pflag.FlagSet, o *pipeline.Options) {
	f.StringVar(&o.Choice.Main, "main", "", "the folder of the operator's main package, if the guess is wrong; DIR may be that folder too")
	f.StringSliceVar(&o.Choice.Kinds, "kind", nil, "only samples of this kind; separate several with commas")
	f.StringVar(&o.RBAC, "rbac", setup.RBACAuto, "whether to enforce the installation's roles: on, off, or auto, which does unless they may be incomplete")
	f.StringVar(&o.Choice.Installation, "installation", "", "the kustomization, chart, OLM bundle or manifest that installs the operator, relative to the repository, if the guess is wrong")
	f.StringVar(&o.Choice.Deployment, "deployment", "", "the name of the Deployment or StatefulSet that runs the operator, if the guess is wrong")
}

// prepareTry validates the flags of a command that searches an operator. It opens the screen, and returns the
// writer of the result.
func prepareTry(a *cli.App, c *cobra.Command, o *pipeline.Options, format string) (write func(io.Writer, *explore.SessionResult) error, err error) {
	if write, err = a.SearchWriter(format); err != nil {
		return nil, err
	}
	if err := a.PrepareSearch(c, o.Search); err != nil {
		return nil, err
	}
	if f := c.Flags().Lookup("histories"); f != nil && !f.Changed && len(o.Scenarios) == 0 { // merge takes the number from the shards
		o.Search.Histories = campaign.HistoriesByBudget
	}
	log := a.Err
	if format == "table" { // findings are printed as they are found, and the summary follows them
		log, write = a.Out, func(io.Writer, *explore.SessionResult) error { return nil }
	}
	a.CalmScreen(c.Name(), log, o)
	return write, nil
}

// searchOperator searches a checkout or a bundle with run, and prints the result.
func searchOperator(a *cli.App, c *cobra.Command, o *pipeline.Options, format string, run func(context.Context, *pipeline.Options) (*explore.SessionResult, error)) error {
	release, err := o.OpenBundle()
	if err != nil {
		return err
	}
	defer release()
	write, err := prepareTry(a, c, o, format)
	if err != nil {
		return err
	}
	ctx, stop := a.UntilSignal()
	defer stop()
	result, err := run(ctx, o)
	if err != nil && result != nil && format == "json" { // a script can answer the questions
		err = errors.Join(err, write(a.Out, result))
	}
	if err != nil {
		return a.SearchError(err)
	}
	return a.ConcludeOnScreen(o.Search, result, ctx.Err() != nil, write)
}
