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

// A scenarioUse says what a command does with the project's scenarios.
type scenarioUse int

const (
	runScenarios scenarioUse = iota // without the saved findings
	runWithFindings
	loadWithFindings // nothing runs, so the operator need not be built
)

// scenariosOf returns the scenarios that a command runs: paths, or else the project's, or else those that a pack has
// for the checkout. The caller must close the result.
func (a *app) scenariosOf(c *cobra.Command, s *plan.Selection, paths []string, use scenarioUse) (*checkout.Checkout, error) {
	if len(paths) == 0 {
		p, err := plan.Project(".")
		if err != nil {
			return nil, err
		}
		if use != runScenarios {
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
		if n.Topic == notice.QuestionTopic || n.Topic == notice.Warning {
			fmt.Fprint(a.err, report.Printable(n.String()))
		}
	}
	if use == loadWithFindings {
		return checkout.Inspect(c.Context(), o, s, paths)
	}
	return checkout.Open(c.Context(), o, s, paths)
}
