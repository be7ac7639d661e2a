package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
	"github.com/vmreplay/vmreplay/sim/internal/finding/objectlog"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
)

const showHelp = `show replays a finding, a test or a scenario, and prints every step in virtual time:
requests and the fields that they changed, watch events and their delay, work queue
operations and log lines. The verdict follows, or the finding in full.

For a finding of vmreplay test, by its ID or its file, show prints the steps of the failing
test, and marks the faults and the operations that race. For the TRACE that vmreplay test has
printed, it repeats that run, and prints the steps of the first failed test or of --test.
A scenario runs under one variant.

With --report html=FILE, show writes a finding or a scenario as a page for a browser instead.

With --object, show prints objects as YAML instead, as they are at the end of the run or the
test, or at --at. Comments list the last revisions, with their writers and changed fields. show
then exits with 0 whatever the verdict, and with 2 if there is no such object. The data of
Secrets is always hidden.`

const showExamples = `  vmreplay show 3f9a12c4
  vmreplay show 3f9a12c4 --report html=finding.html
  vmreplay show 3f9a12c4 --object 'Deployment default/shop' --at 57
  vmreplay show scenarios/ovn/target-pod-not-created.yaml --variant none
  vmreplay show scenarios/ovn/target-pod-not-created.yaml --variant none --object Pod --at 5s`

func showCommand(a *cli.App) *cobra.Command {
	var s scenariofiles.Selection
	var brief, points, code, steps bool
	var objects objectlog.ObjectQuery
	r := newRunner(a)
	options := func() timeline.Options {
		return timeline.Options{Notes: !brief && !points, Fields: !brief, Points: points, Code: code, Numbers: steps, Width: a.TableOptions(false).Width}
	}
	c := &cobra.Command{
		Use:     "show PATH | ID | TRACE",
		Short:   "print the timeline of one run",
		Long:    showHelp,
		Example: showExamples,
		Args:    cmdline.ExactlyOne(cmdline.AFinding),
		RunE: func(_ *cobra.Command, paths []string) error {
			if len(a.ReportSpecs) > 0 {
				return replayCases(a, r, &s, paths, a.Table)
			}
			p, err := planFindings(a, &s, paths)
			if err != nil {
				return err
			}
			defer p.Close()
			if len(p.Cases) != 1 {
				return fmt.Errorf("%s: show takes one scenario and one variant, found %d runs: name a file", paths[0], len(p.Cases))
			}
			if objects.IsSet() {
				return r.ShowObjects(a.Out, &p.Cases[0], objects)
			}
			result, err := r.Show(a.Out, &p.Cases[0], options())
			results := []report.Result{result}
			if err == nil && !a.Quiet {
				fmt.Fprintln(a.Out)
				err = report.Table(a.Out, results, a.TableOptions(true))
			}
			if err == nil && !a.Quiet && scenariofiles.NamesFinding(paths[0]) {
				err = printSavedFinding(a, p.Cases[0].Scenario.Pos.File)
			}
			if err != nil {
				return err
			}
			replay.RecordResults(&a.Record, result)
			return nil
		},
	}
	c.Flags().StringVar(&s.Variant, "variant", "", cli.OneVariantUsage)
	a.TreeFlags(c, &s)
	cli.ValuesFlag(c, &s.Trees)
	a.SourceFlags(c.Flags(), &s.CodeSource)
	c.Flags().Uint64Var(&r.Seed, "seed", 1, cli.SeedUsage)
	c.Flags().BoolVar(&brief, "brief", false, "one line per step, without queue operations, logs and fields")
	c.Flags().BoolVar(&code, "code", false, "print the source line of each request")
	c.Flags().BoolVar(&points, "points", false, "print the names of the decision points, for use in a scenario's schedule")
	c.Flags().BoolVar(&steps, "steps", false, "number the steps, for the --at of show and debug")
	testcmd.ObjectFlags(c, &objects)
	a.VerbosityFlags(c.Flags(), "print the timeline without the verdict", "")
	cmdline.CompleteSelection(c)
	takesScenarios(a, c, &s, runScenarios, saved.ScenariosOrFinding)
	testcmd.TakesSaved(a, c, &s, testcmd.SuiteCommand{
		Flags: []string{"report", "brief", "code", "points", "steps", "quiet", "object", "at"},
		Race: func(f testcmd.NamedRace) error {
			if len(a.ReportSpecs) > 0 {
				return testcmd.RunRace(a, f, r, nil)
			}
			if objects.IsSet() {
				return testcmd.ShowRaceObjects(a, f, objects)
			}
			return testcmd.ShowRace(a, f, options())
		},
		Test: func(test *plainrun.ChosenTest, build launch.Options) error {
			if len(a.ReportSpecs) > 0 {
				return errReportOfTrace
			}
			if objects.IsSet() {
				return testcmd.ShowTestObjects(a, test, build, objects)
			}
			return testcmd.ShowTest(a, test, build, options())
		},
	})
	offersPage(a, c)
	return c
}
