package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
)

// failOnFlag adds the flag that sets the gate of a search.
func failOnFlag(c *cobra.Command, s *explore.Session) {
	usage := "exit with 1 only for a new finding of this `rank` or a worse one: " + consequence.Choices + " (default: any)"
	c.Flags().Func("fail-on", usage, func(name string) (err error) {
		s.FailOn, err = consequence.Parse(name)
		return err
	})
	completeWords(c, "fail-on", consequence.Names()...)
}

// explainGate says why the new findings of a result that passes do not fail the command.
func (a *app) explainGate(result *explore.Result, gate consequence.Level) {
	if fresh, _, _ := result.Summary.Counts(); fresh > 0 && !a.quiet {
		fmt.Fprintf(a.err, "--fail-on %s lets %s of a lower rank pass\n", gate, finding.Plural(fresh, "new finding"))
	}
}
