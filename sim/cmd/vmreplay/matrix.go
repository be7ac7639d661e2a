package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

func matrixCommand(a *cli.App) *cobra.Command {
	s := scenariofiles.Selection{Variant: scenariofiles.All, EverySet: true}
	var format, value string
	r := newRunner(a)
	c := &cobra.Command{
		Use:   "matrix [PATH...]",
		Short: "print which variant passes which scenario",
		Long: `matrix replays each scenario under every variant of its controller, and prints one row
per scenario and one column per variant: green passes, red fails. The variants of a
source tree are its patch sets. A patch owns a scenario that passes with the patch and
fails without it.`,
		Example: `  vmreplay matrix scenarios/ovn
  vmreplay matrix scenarios/deckhouse --value 'dvm("default/vm").status.phase'
  vmreplay matrix --format json`,
		RunE: func(_ *cobra.Command, paths []string) error {
			write, err := cli.Writer(format, cli.Formats[[]report.Result]{"table": func(w io.Writer, rs []report.Result) error { return printMatrix(a, w, rs) }, "json": report.MatrixJSON})
			if err != nil {
				return err
			}
			if value != "" {
				m, err := s.Simulator()
				if err != nil {
					return err
				}
				if r.Reports.Value, err = m.Catalog().Env.CompileValue(value); err != nil {
					return fmt.Errorf("--value: %w", err)
				}
			}
			return replayCases(a, r, &s, paths, write)
		},
	}
	a.FilterFlags(c.Flags(), &s)
	a.TreeFlags(c, &s)
	c.Flags().Uint64Var(&r.Seed, "seed", 1, cli.SeedUsage)
	c.Flags().StringVar(&format, "format", "table", "table or json")
	c.Flags().StringVar(&value, "value", "", "print this field of an object at the end of each run, instead of green or red")
	a.ReportFlag(c)
	a.VerbosityFlags(c.Flags(), cli.QuietRuns, cli.VerboseRuns)
	cmdline.CompleteSelection(c)
	cmdline.CompleteWords(c, "format", "table", "json")
	takesScenarios(a, c, &s, runWithFindings, saved.ScenariosOrFinding)
	return c
}

// printMatrix writes the matrix, followed by the unexpected runs and the commands that replay them.
func printMatrix(a *cli.App, w io.Writer, rs []report.Result) error {
	o := a.TableOptions(a.Verbose)
	if err := report.Matrix(w, rs, o); err != nil {
		return err
	}
	return report.Explain(w, rs, o)
}
