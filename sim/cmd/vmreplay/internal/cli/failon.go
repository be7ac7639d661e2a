package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// FailOnFlag adds the flag that sets the gate of a search. runsProject reports that the command runs the project's scenarios.
func FailOnFlag(c *cobra.Command, s *explore.Session, runsProject bool) {
	usage, names := "exit with 1 only for a new finding of this `rank` or a worse one: "+consequence.Choices, consequence.Names()
	also := ""
	if runsProject {
		also = "; with regression, only the project's scenarios, upgrade hazards and outages that a change introduces count, and other findings advise"
		names = append(names, consequence.Regression.String())
	}
	c.Flags().Func("fail-on", usage+also+" (default: any)", func(name string) (err error) {
		if runsProject && name == consequence.Regression.String() {
			s.FailOn = consequence.Regression
		} else if s.FailOn, err = consequence.Parse(name); err != nil {
			return fmt.Errorf("%w%s", err, also)
		}
		return nil
	})
	cmdline.CompleteWords(c, "fail-on", names...)
}

// explainGate says why the new findings of a result that passes do not fail the command.
func (a *App) explainGate(result *explore.SessionResult, record *verdict.Record, gate consequence.Level) {
	switch fresh, _, _ := result.Summary.Counts(); {
	case fresh == 0 || a.Quiet || record.Result() >= verdict.Failed:
	case gate == consequence.Regression:
		fmt.Fprintf(a.Err, "--fail-on %s lets %s pass as advice\n", gate, render.Plural(fresh, "new finding"))
	default:
		fmt.Fprintf(a.Err, "--fail-on %s lets %s of a lower rank pass\n", gate, render.Plural(fresh, "new finding"))
	}
}
