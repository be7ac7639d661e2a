package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
)

const runSearchHelp = `With --for or --budget, run searches each scenario for the delays, errors and crashes that
break its checks, and shrinks each failure. It searches one variant, and no saved finding.
--save keeps the findings, and every later run replays them. vmreplay explore is the same
search with more flags.

Exit codes: 0 every run went as expected, or a search found nothing new, 1 one did not, or a
new finding, 2 bad input, 3 no verdict because a run hung, was nondeterministic or was
interrupted, or because a check tested nothing.`

// The flags of run that apply only to a search, and only to a replay.
var (
	onlyForSearch = []string{"save", "baseline", "update-baseline", "fail-on"}
	onlyForReplay = []string{"repeat", "strict"}
)

// takesSearch makes run search instead if --for or --budget is given. The other arguments hold the values of run's flags.
func takesSearch(a *cli.App, c *cobra.Command, selection *scenariofiles.Selection, r *replay.PlanRunner, format *string) {
	s := &explore.Session{T: a.T, Meter: a.Meter(true), Bound: finding.DefaultBound, AwaitsRetries: true}
	s.Options.Depth = finding.DefaultDepth
	s.Options.Shard, s.Options.Shards = 1, 1
	s.Options.Regression = true
	f := c.Flags()
	f.DurationVar(&s.For, "for", 0, "search each scenario for this time")
	f.IntVar(&s.Options.Budget, "budget", 0, "search each scenario with this many schedules")
	cli.SaveFlag(c, s)
	cli.BaselineFlags(c, s)
	cli.FailOnFlag(c, s, false)

	replayScenarios := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		searches := f.Changed("for") || f.Changed("budget")
		if err := checkRunFlags(f, searches, s.For); err != nil {
			return err
		}
		if !searches {
			return replayScenarios(c, args)
		}
		s.Selection, s.Seed, s.Jobs = *selection, r.Seed, r.Jobs
		if !f.Changed("variant") {
			s.Selection.Variant = ""
		}
		return searchScenarios(a, c, s, args, *format)
	}
}

// checkRunFlags rejects the flags of run that would have no effect.
func checkRunFlags(f *pflag.FlagSet, searches bool, limit time.Duration) error {
	if f.Changed("for") && limit <= 0 {
		return fmt.Errorf("--for: expected a duration above 0, found %s", limit)
	}
	misplaced, problem := onlyForSearch, "expected a search with this flag, found none: add --for or --budget"
	if searches {
		misplaced, problem = onlyForReplay, "expected a replay with this flag, found a search: leave out this flag, or --for and --budget"
	}
	if i := slices.IndexFunc(misplaced, f.Changed); i >= 0 {
		return fmt.Errorf("--%s: %s", misplaced[i], problem)
	}
	return nil
}

// searchScenarios searches the scenarios that args name, or else those of the project.
func searchScenarios(a *cli.App, c *cobra.Command, s *explore.Session, args []string, format string) error {
	if i := slices.IndexFunc(args, scenariofiles.NamesFinding); i >= 0 {
		return fmt.Errorf("%s: expected a scenario to search, found the ID of a finding: leave out --for and --budget to replay it", args[i])
	}
	if _, err := saved.Scenarios.ResolveAll(args); err != nil {
		return err
	}
	chosen, err := scenariosOf(a, c, &s.Selection, args, runScenarios)
	if err != nil {
		return err
	}
	defer chosen.Close()
	paths := chosen.Paths
	if len(args) == 0 { // without a project file, --save keeps the findings among the scenarios
		paths = slices.DeleteFunc(paths, isSavedFinding)
	}
	if len(paths) == 0 {
		return errors.New("expected a scenario to search, found none: name one, write one with vmreplay new scenario NAME, or let vmreplay try generate some")
	}
	return exploreScenarios(a, c, s, paths, format)
}

func isSavedFinding(path string) bool {
	return ids.IsSaved(strings.TrimSuffix(filepath.Base(path), ".yaml"))
}
