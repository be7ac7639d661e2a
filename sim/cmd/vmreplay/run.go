package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/command/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

func (a *app) runCommand() *cobra.Command {
	var s scenario.Selection
	var format string
	r := a.runner()
	checkFlags := func() (write func(io.Writer, []report.Result) error, err error) {
		if write, err = writer(format, formats[[]report.Result]{"table": a.table, "json": report.JSON, "junit": report.JUnit}); err != nil {
			return nil, err
		}
		return write, errors.Join(positive("--repeat", r.Repeat), positive("--jobs", r.Jobs))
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
			return a.replay(r, &s, paths, write)
		},
	}
	a.selectionFlags(c.Flags(), &s, &r.Seed)
	a.treeFlags(c, &s)
	c.Flags().IntVar(&r.Repeat, "repeat", 1, "repeat each run this many times; all must have the same hash")
	c.Flags().IntVar(&r.Jobs, "jobs", runtime.NumCPU(), parallelRunUsage)
	c.Flags().StringVar(&format, "format", "table", "table, json or junit; for a search, table, json, summary or sarif")
	c.Flags().BoolVar(&r.Strict, "strict", false, "fail on every warning, such as that of a stub that nothing uses")
	a.reportFlag(c)
	a.verbosityFlags(c.Flags(), quietRuns, verboseRuns)
	completeSelection(c)
	completeWords(c, "format", "table", "json", "junit")
	a.takesScenarios(c, &s, runWithFindings, saved.ScenariosOrFinding)
	runRace := func(f namedRace) error {
		write, err := checkFlags()
		if err != nil {
			return err
		}
		if format == "table" && !a.quiet {
			write = nil
		}
		return a.runRace(f, r, write)
	}
	a.takesSaved(c, &s, suiteCommand{flags: []string{"repeat", "strict", "jobs", "format", "report", "quiet", "verbose"}, race: runRace})
	a.takesSearch(c, &s, r, &format) // last, because a search takes other arguments
	return c
}

// checkTested fails if only built-in models would run, because the user's repository has no scenario. A pass would say
// nothing about the operator.
func checkTested(c *cobra.Command, s *scenario.Selection, paths []string) error {
	runsRealCode := c.Flags().Changed("tree") || s.Trees.RealChoice().IsAny()
	if len(paths) > 0 || namesBuiltIns(s) || runsRealCode || checkout.Repository() == "" {
		return nil
	}
	return fmt.Errorf("expected a scenario in %s, found none: write one with vmreplay new scenario NAME, or list yours under scenarios in vmreplay.yaml; "+
		"--label or --controller selects built-in scenarios", filepath.Join(checkout.Repository(), scenario.DefaultScenarios))
}

// namesBuiltIns reports whether the flags choose among the built-in scenarios, if the repository has none of its own.
func namesBuiltIns(s *scenario.Selection) bool {
	namesModel := s.Controller != "" && s.Controller != run.TypeTree
	return namesModel || s.Label != ""
}

// runner returns a runner with a progress bar. It sets GOMAXPROCS for each batch of runs.
func (a *app) runner() *replay.PlanRunner {
	r := &replay.PlanRunner{T: a.t, Jobs: runtime.NumCPU()}
	r.Progress = func(n int) (step, done func()) {
		setMaxProcs(min(r.Jobs, n))
		bar := a.progress(n)
		return bar.add, bar.end
	}
	return r
}

// replay runs the selected cases and prints their results with write.
func (a *app) replay(r *replay.PlanRunner, s *scenario.Selection, paths []string, write func(io.Writer, []report.Result) error) error {
	ctx, stop := a.untilSignal()
	defer stop()
	s.Trees.Context = ctx
	p, err := a.planFindings(s, paths)
	if err != nil {
		return err
	}
	defer p.Close()
	if err := a.prepareReports(&r.Reports); err != nil {
		return err
	}
	r.WholeProject, r.Inputs = checkout.CoversProject(p.Cases), s.Inputs
	record := replay.Plan(p.Cases)
	if len(paths) > 0 { // --variant is meant to select among the built-in scenarios
		for _, text := range replay.Omissions(&s.CodeSource, paths, p) {
			a.warnOrFail(record, text, r.Strict)
		}
	}
	runs := r.RunUntil(ctx, p.Cases)
	a.onSignal(finish)
	replay.RecordResults(record, page.Results(runs)...)
	if len(runs) < len(p.Cases) {
		defer fmt.Fprintf(a.err, "interrupted after %d of %d runs\n", len(runs), len(p.Cases))
	}
	return a.conclude(&r.Reports, runs, record, func() error { return write(a.out, page.Results(replay.Agree(runs, record))) })
}

func (a *app) warnOrFail(record *verdict.Record, text string, strict bool) {
	if strict {
		record.Set(verdict.Item{Kind: verdict.Requirement, Name: "--strict"}, verdict.Failed, "--strict: "+text)
		return
	}
	fmt.Fprintln(a.err, "warning:", render.OnOneLine(text))
}
