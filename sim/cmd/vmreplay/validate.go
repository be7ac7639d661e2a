package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

func validateCommand(a *cli.App) *cobra.Command {
	var s scenariofiles.Selection
	source := &s.CodeSource
	c := &cobra.Command{
		Use:   "validate PATH...",
		Short: "check scenario files without running them",
		Long: `validate loads scenarios with the kinds and CRDs that run has. It builds the operator only if
a scenario with given.operator does not load otherwise, because only a run shows which CRDs
of its dependencies the operator needs.

It also rejects an expression that names a field which the schema lacks, or that compares
different types.`,
		Example: `  vmreplay validate scenarios/ovn`,
		Args:    cmdline.AtLeastOne(cmdline.AScenario),
		RunE: func(_ *cobra.Command, paths []string) error {
			scenarios, err := source.Load(paths)
			if err == nil {
				err = errors.Join(source.Trees.CheckNames(scenarios), simulator.CheckExpressions(scenarios...))
			}
			if err != nil {
				return err
			}
			_, err = io.WriteString(a.Out, checkValid(a, scenarios))
			return err
		},
	}
	a.SourceFlags(c.Flags(), source)
	cli.TreesFileFlag(c.Flags(), &source.Trees)
	c.Flags().StringSliceVar(&source.Trees.Real, "real", nil, "NAME=DIR: load the scenarios for this checkout of a real neighbour; may be repeated")
	a.VerbosityFlags(c.Flags(), "print only errors", "also name each scenario that is valid")
	takesScenarios(a, c, &s, loadWithFindings, saved.Scenarios)
	return c
}

// checkValid returns the message for scenarios that are all valid.
func checkValid(a *cli.App, scenarios []*run.LoadedScenario) string {
	if a.Quiet {
		return ""
	}
	var b strings.Builder
	if a.Verbose {
		for _, s := range scenarios {
			fmt.Fprintf(&b, "%s: valid, for %d variants of %s\n", render.OnOneLine(s.Pos.File), len(s.Variants()), cmp.Or(s.Product(), s.Type(), "the cluster alone"))
		}
	}
	if len(scenarios) == 1 {
		b.WriteString("1 scenario is valid\n")
	} else {
		fmt.Fprintf(&b, "%d scenarios are valid\n", len(scenarios))
	}
	return b.String()
}
