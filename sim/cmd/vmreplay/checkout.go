package main

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/command/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
)

// scenariosOf returns the scenarios that a command runs: paths, or else the project's, or else those that a pack has
// for the checkout. With findings, the project's saved findings count too. The caller must close the result.
func (a *app) scenariosOf(c *cobra.Command, s *plan.Selection, paths []string, findings bool) (*checkout.Checkout, error) {
	if len(paths) == 0 {
		p, err := plan.Project(".")
		if err != nil {
			return nil, err
		}
		if paths = p.Scenarios; findings {
			paths = slices.Concat(paths, plan.SavedFindings(p))
		}
	}
	if s == nil {
		return &checkout.Checkout{Paths: paths}, nil
	}
	return checkout.Open(c.Context(), a.tryOptions(), s, paths)
}
