package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

const exploreHelp = `explore runs a scenario under many schedules of injected faults: late watch events, broken
watches, slow or failed requests, lost responses, crashes, stale restarts, clock skew and
stolen leases. The scenario must first pass as it is written. With faults, every check must
hold within a minute of the last one, or after a retry that is still due by then. Failing
runs are grouped by cause, and each cause is shrunk to its fewest faults. vmreplay run --for
makes the same search, and explore has its less common flags.

With --vary, explore also edits, deletes and disturbs the scenario's objects, and evaluates
oracles that need no written check. See docs/reference/oracles.md#histories.

The findings depend on the seed and the budget, not on --jobs. With --for they also depend
on the machine. See docs/guides/scenarios.md#searching for baselines, shards and coverage.

` + cli.SearchExitCodes

func exploreCommand(a *cli.App) *cobra.Command {
	s := &explore.Session{T: a.T, Meter: a.Meter(true)}
	var format, shard string
	var expectRed, vary bool
	c := &cobra.Command{
		Use:   "explore PATH...",
		Short: "search for combinations of faults and delays that break a scenario",
		Long:  exploreHelp,
		Example: `  vmreplay explore scenarios/ovn/live-migration.yaml --variant none --save
  vmreplay explore scenarios/deckhouse/plain-vm.yaml --variant none --vary
  vmreplay explore scenarios/ovn --variant wake --budget 40000 --jobs 2
  vmreplay explore scenarios/ovn --variant wake --shard 1/4 --format json > 1.json
  vmreplay explore scenarios --variant all --tree ~/portmover --package ./migration \
    --binding binding_test.go --patches 'patches/*.diff' --save`,
		Args: cmdline.AtLeastOne(cmdline.AScenario),
		RunE: func(c *cobra.Command, paths []string) (err error) {
			s.Options.Regression = !expectRed
			s.AwaitsRetries = !c.Flags().Changed("bound")
			s.Options.Shard, s.Options.Shards, err = cli.ParseShard(shard)
			if s.Bound <= 0 {
				err = errors.Join(err, fmt.Errorf("--bound: expected more than 0, found %s", s.Bound))
			}
			if vary && !c.Flags().Changed("histories") {
				s.Histories = pipeline.DefaultVariations
			}
			if s.Histories > 0 && s.Options.Shards > 1 {
				err = errors.Join(err, errors.New("--shard: the histories of --vary cannot be sharded: leave out one of the two"))
			}
			if s.Options.First && c.Flags().Changed("fail-on") {
				err = errors.Join(err, errors.New("--first: the search would stop at a finding that --fail-on lets pass: leave out one of the two"))
			}
			if err := errors.Join(err, cli.Positive("--depth", s.Options.Depth)); err != nil {
				return err
			}
			return exploreScenarios(a, c, s, paths, format)
		},
	}
	a.SearchFlags(c, s, finding.DefaultBudget, &format)
	cli.BaselineFlags(c, s)
	cli.ResumeFlag(c, s)
	cli.SaveFlag(c, s)
	cli.FailOnFlag(c, s, false)
	f := c.Flags()
	f.StringVar(&s.Selection.Variant, "variant", "", cli.OneVariantUsage)
	f.BoolVar(&vary, "vary", false, "also generate other histories of the scenario's objects, and check every run with the oracles")
	f.IntVar(&s.Histories, "histories", 0, fmt.Sprintf("the number of runs without faults for each object; implies --vary, which runs %d", pipeline.DefaultVariations))
	f.BoolVar(&s.Options.ByMistake, "by-mistake", false, "for a source tree, report the causes that one change of the code would fix as one finding, with the ID that try gives it")
	f.BoolVar(&s.Options.First, "first", false, "stop at the first finding that is not in the baseline")
	f.IntVar(&s.Options.Depth, "depth", finding.DefaultDepth, "how many faults are combined systematically: 1 for single faults, 2 for pairs too")
	f.Uint64Var(&s.Seed, "seed", 1, "the seed of all randomness in the search and its runs")
	f.DurationVar(&s.Bound, "bound", finding.DefaultBound, "the virtual time after the last fault within which every check must hold; with this flag, a later retry does not count")
	f.StringVar(&shard, "shard", "1/1", "run the i-th of n equal parts of the budget (see: vmreplay merge)")
	f.BoolVar(&expectRed, "expect-red", false, "save findings with verdicts that expect the failure, so that their replay passes while the bug is there")
	f.StringVar(&s.Coverage, "coverage", "", "an empty folder for coverage counters; lists the code that no schedule reached (needs make build-cover)")
	a.TreeFlags(c, &s.Selection)
	cli.ValuesFlag(c, &s.Selection.Trees)
	a.SourceFlags(f, &s.Selection.CodeSource)
	a.VerbosityFlags(f, "do not print progress or the names of written files", cli.VerboseSearch)
	cmdline.CompleteVariants(c)
	takesScenarios(a, c, &s.Selection, runScenarios, saved.Scenarios)
	return c
}

func exploreScenarios(a *cli.App, c *cobra.Command, s *explore.Session, paths []string, format string) error {
	write, err := a.SearchWriter(format)
	if err != nil {
		return err
	}
	if err := cli.ChooseFolder(s); err != nil {
		return err
	}
	if err := a.PrepareSearch(c, s); err != nil {
		return err
	}
	ctx, stop := a.UntilSignal()
	defer stop()
	s.Selection.Trees.Context = ctx
	var chosen explore.Strategy = explore.AsWritten{Session: s}
	if s.Histories > 0 {
		chosen = pipeline.Varied{Session: s}
	}
	result, err := s.Run(ctx, paths, chosen)
	if err != nil {
		return a.SearchError(err)
	}
	show := func(w io.Writer, result *explore.SessionResult) error {
		if format != "table" && !a.Quiet { // keep standard output machine-readable
			fmt.Fprint(a.Err, result.Summary.Render(a.Layout()))
		}
		return write(w, result)
	}
	if err := a.ConcludeSearch(s, result, ctx.Err() != nil, show); err != nil || s.Coverage == "" {
		return err
	}
	w := a.Out
	if format != "table" { // keep standard output machine-readable
		w = a.Err
	}
	return explore.WriteCoverage(w, s.Coverage)
}

func workerCommand(a *cli.App) *cobra.Command {
	s := &explore.Session{T: a.T}
	c := &cobra.Command{
		Use:    explore.WorkerCommand,
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE:   func(*cobra.Command, []string) error { return s.Serve(os.Stdin, a.Out) },
	}
	a.TreeFlags(c, &s.Selection)
	a.SourceFlags(c.Flags(), &s.Selection.CodeSource)
	c.Flags().StringVar(&s.Selection.ProjectDir, "of", "", "the folder whose vmreplay.yaml applies")
	c.Flags().StringVar(&s.Selection.Setups, "setups", "", "the folder in which the operator is prepared")
	return c
}
