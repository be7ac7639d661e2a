package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func runCommand(a *cli.App) *cobra.Command {
	var s scenariofiles.Selection
	var format string
	r := newRunner(a)
	checkFlags := func() (write func(io.Writer, []report.Result) error, err error) {
		if write, err = cli.Writer(format, cli.Formats[[]report.Result]{"table": a.Table, "json": report.JSON, "junit": report.JUnit}); err != nil {
			return nil, err
		}
		return write, errors.Join(cli.Positive("--repeat", r.Repeat), cli.Positive("--jobs", r.Jobs))
	}
	c := &cobra.Command{
		Use:   "run [PATH... | ID]",
		Short: "replay scenarios, or search them for the faults that break them",
		Long: `run replays each scenario under each variant of its controller. It prints the runs
that do not go as the scenario expects, and which variant passes which scenario.

An ID names a finding that try, explore or test has saved. It is replayed as the search ran
it, and fails until the bug is fixed. If it passes, similar schedules with longer delays
follow, so a sleep is no fix.

A run fails if an expression names a field that the schema lacks, or compares different
types. It has no verdict if a check could not have failed, such as one about an object that
never existed, or if the scenario sets a field that the fakes do not implement. --strict
makes these failures, and also fails for a stub that nothing used and for a scenario that
lacks the selected variant.

Without a path, run takes the scenarios and saved findings of your repository. There, the
built-in scenarios run only with --label or --controller.

A failing run is repeated. If the two runs differ, it is reported as nondeterministic.

` + runSearchHelp,
		Example: `  vmreplay run
  vmreplay run --strict
  vmreplay run --for 1m --save
  vmreplay run scenarios/ovn/target-pod-not-created.yaml --variant none --verbose
  vmreplay run 3f9a12c4
  vmreplay run --label tour
  vmreplay run --variant both --repeat 200 --format json`,
		RunE: func(c *cobra.Command, paths []string) error {
			write, err := checkFlags()
			if err != nil {
				return err
			}
			if err := checkTested(c, &s, paths); err != nil {
				return err
			}
			return replayCases(a, r, &s, paths, write)
		},
	}
	a.SelectionFlags(c.Flags(), &s, &r.Seed)
	a.TreeFlags(c, &s)
	cli.ValuesFlag(c, &s.Trees)
	c.Flags().IntVar(&r.Repeat, "repeat", 1, "repeat each run this many times; all must have the same hash")
	c.Flags().IntVar(&r.Jobs, "jobs", runtime.NumCPU(), cli.ParallelRunUsage)
	c.Flags().StringVar(&format, "format", "table", "table, json or junit; for a search, table, json, summary or sarif")
	c.Flags().BoolVar(&r.Strict, "strict", false, "fail on every warning, such as that of a stub that nothing uses")
	a.ReportFlag(c)
	a.VerbosityFlags(c.Flags(), cli.QuietRuns, cli.VerboseRuns)
	cmdline.CompleteSelection(c)
	cmdline.CompleteWords(c, "format", "table", "json", "junit")
	takesScenarios(a, c, &s, runWithFindings, saved.ScenariosOrFinding)
	runRace := func(f testcmd.NamedRace) error {
		write, err := checkFlags()
		if err != nil {
			return err
		}
		if format == "table" && !a.Quiet {
			write = nil
		}
		return testcmd.RunRace(a, f, r, write)
	}
	testcmd.TakesSaved(a, c, &s, testcmd.SuiteCommand{Flags: []string{"repeat", "strict", "jobs", "format", "report", "quiet", "verbose"}, Race: runRace})
	takesSearch(a, c, &s, r, &format) // last, because a search takes other arguments
	return c
}

// checkTested fails if only built-in models would run, because the user's repository has no scenario. A pass would say
// nothing about the operator.
func checkTested(c *cobra.Command, s *scenariofiles.Selection, paths []string) error {
	runsRealCode := c.Flags().Changed("tree") || s.Trees.RealChoice().IsAny()
	if len(paths) > 0 || namesBuiltIns(s) || runsRealCode || autoproject.Repository() == "" {
		return nil
	}
	return fmt.Errorf("expected a scenario in %s, found none: write one with vmreplay new scenario NAME, or list yours under scenarios in vmreplay.yaml; "+
		"--label or --controller selects built-in scenarios", filepath.Join(autoproject.Repository(), scenariofiles.DefaultScenarios))
}

// namesBuiltIns reports whether the flags choose among the built-in scenarios, if the repository has none of its own.
func namesBuiltIns(s *scenariofiles.Selection) bool {
	namesModel := s.Controller != "" && s.Controller != run.TypeTree
	return namesModel || s.Label != ""
}

// newRunner returns a runner with a progress bar. It sets GOMAXPROCS for each batch of runs.
func newRunner(a *cli.App) *replay.PlanRunner {
	r := &replay.PlanRunner{T: a.T, Jobs: runtime.NumCPU()}
	r.Progress = func(n int) (step, done func()) {
		cli.SetMaxProcs(min(r.Jobs, n))
		bar := a.Progress(n)
		return bar.Add, bar.End
	}
	return r
}

// replayCases runs the selected cases and prints their results with write.
func replayCases(a *cli.App, r *replay.PlanRunner, s *scenariofiles.Selection, paths []string, write func(io.Writer, []report.Result) error) error {
	ctx, stop := a.UntilSignal()
	defer stop()
	s.Trees.Context = ctx
	p, err := planFindings(a, s, paths)
	if err != nil {
		return err
	}
	defer p.Close()
	if err := a.PrepareReports(&r.Reports); err != nil {
		return err
	}
	r.WholeProject, r.Inputs = autoproject.CoversProject(p.Cases), s.Inputs
	record := replay.Plan(p.Cases)
	if len(paths) > 0 { // --variant is meant to select among the built-in scenarios
		for _, text := range replay.Omissions(&s.CodeSource, paths, p) {
			warnOrFail(a, record, text, r.Strict)
		}
	}
	if r.Strict && len(s.IgnoredInputs) > 0 { // their warnings have been printed
		warnOrFail(a, record, strings.Join(s.IgnoredInputs, "; "), true)
	}
	runs := r.RunUntil(ctx, p.Cases)
	a.OnSignal(cli.Finish)
	replay.RecordResults(record, page.Results(runs)...)
	if len(runs) < len(p.Cases) {
		defer fmt.Fprintf(a.Err, "interrupted after %d of %d runs\n", len(runs), len(p.Cases))
	}
	return a.Conclude(&r.Reports, runs, record, func() error { return write(a.Out, page.Results(replay.Agree(runs, record))) })
}

func warnOrFail(a *cli.App, record *verdict.Record, text string, strict bool) {
	if strict {
		record.Set(verdict.Item{Kind: verdict.Requirement, Name: "--strict"}, verdict.Failed, "--strict: "+text)
		return
	}
	fmt.Fprintln(a.Err, "warning:", render.OnOneLine(text))
}
