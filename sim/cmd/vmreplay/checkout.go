package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/command/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/report"
)

// scenariosOf returns the scenarios that a command runs: paths, or else the project's, or else those that a pack has
// for the checkout. With findings, the project's saved findings count too. The caller must close the result.
func (a *app) scenariosOf(c *cobra.Command, s *plan.Selection, paths []string, findings bool) (*checkout.Checkout, error) {
	if len(paths) == 0 {
		p, err := plan.Project(".")
		if err != nil {
			return nil, err
		}
		if findings {
			paths = plan.SavedFindings(p)
		}
		if len(paths)+len(p.Scenarios) > 0 {
			paths = slices.Concat(checkout.Scenarios(p), paths)
		}
	}
	if s == nil {
		return &checkout.Checkout{Paths: paths}, nil
	}
	o := a.tryOptions()
	o.BuildProgress, o.OnNotice = a.buildProgress(), func(n notice.Notice) {
		if n.Topic == notice.Question || n.Topic == notice.Warning {
			fmt.Fprint(a.err, report.Printable(n.String()))
		}
	}
	if c.Name() == "validate" || c.Name() == "list" {
		return checkout.Inspect(c.Context(), o, s, paths)
	}
	return checkout.Open(c.Context(), o, s, paths)
}
