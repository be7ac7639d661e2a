package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/simulator"
)

func (a *app) validateCommand() *cobra.Command {
	var s scenario.Selection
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
		Args:    atLeastOne(aScenario),
		RunE: func(_ *cobra.Command, paths []string) error {
			scenarios, err := source.Load(paths)
			if err == nil {
				err = errors.Join(source.Trees.CheckNames(scenarios), simulator.CheckExpressions(scenarios...))
			}
			if err != nil {
				return err
			}
			_, err = io.WriteString(a.out, a.valid(scenarios))
			return err
		},
	}
	a.sourceFlags(c.Flags(), source)
	treesFileFlag(c.Flags(), &source.Trees)
	c.Flags().StringSliceVar(&source.Trees.Real, "real", nil, "NAME=DIR: load the scenarios for this checkout of a real neighbour; may be repeated")
	a.verbosityFlags(c.Flags(), "print only errors", "also name each scenario that is valid")
	a.takesScenarios(c, &s, loadWithFindings, saved.Scenarios)
	return c
}

// valid returns the message for scenarios that are all valid.
func (a *app) valid(scenarios []*run.Story) string {
	if a.quiet {
		return ""
	}
	var b strings.Builder
	if a.verbose {
		for _, s := range scenarios {
			fmt.Fprintf(&b, "%s: valid, for %d variants of %s\n", render.OnOneLine(s.Pos.File), len(s.Variants()), cmp.Or(s.Type(), "the cluster alone"))
		}
	}
	if len(scenarios) == 1 {
		b.WriteString("1 scenario is valid\n")
	} else {
		fmt.Fprintf(&b, "%d scenarios are valid\n", len(scenarios))
	}
	return b.String()
}
