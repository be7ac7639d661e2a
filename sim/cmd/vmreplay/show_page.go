package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

var errReportOfTrace = errors.New("--report: expected a finding or a scenario, found a trace: for a page of the tests, repeat vmreplay test with --report html=FILE")

// textFlags are the flags of show that choose what it prints. A page has controls of its own for the same choices.
var textFlags = []string{"brief", "code", "points", "steps", "object", "at"}

// offersPage adds --report to show. After the steps of a finding, show then names the command that writes the page.
// Only a terminal gets that line, because a script has no use for it.
func offersPage(a *cli.App, c *cobra.Command) {
	a.ReportFlag(c)
	show := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		wantsReport := len(a.ReportSpecs) > 0
		for _, flag := range textFlags {
			if wantsReport && c.Flags().Changed(flag) {
				return fmt.Errorf("--report: expected no flag for the printed steps, found --%s: remove one of the two", flag)
			}
		}
		if err := show(c, args); err != nil {
			return err
		}
		if wantsReport || a.Quiet || terminal.Of(a.Err) == nil {
			return nil
		}
		if isFinding(args[0]) {
			fmt.Fprintf(a.Err, "\nto see this run in a browser: vmreplay show %s --report html=finding.html\n", shellword.Quote(args[0]))
		}
		return nil
	}
}

// isFinding reports whether an argument names the finding of a suite or of a scenario.
func isFinding(argument string) bool {
	arg, err := saved.Resolve(argument)
	return err == nil && (arg.Kind == saved.SuiteFinding || arg.Kind == saved.ScenarioFinding)
}
