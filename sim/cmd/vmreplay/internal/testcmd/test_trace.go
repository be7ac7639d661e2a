package testcmd

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
)

// ShowTest repeats a plain run, and prints the timeline and the verdict of one test.
func ShowTest(a *cli.App, test *plainrun.ChosenTest, build launch.Options, o timeline.Options) error {
	ctx, stop := a.UntilSignal()
	defer stop()
	release, err := launch.OpenTest(ctx, test, build)
	if err != nil {
		return err
	}
	defer release()
	v, err := test.Repeat(ctx, execute.Simulate(a.T))
	if err != nil {
		return err
	}
	if err := v.Print(a.Out, o); err != nil {
		return err
	}
	if difference := test.Difference(v); difference != "" {
		fmt.Fprintln(a.Err, "warning:", difference)
	}
	if !a.Quiet {
		if err := test.Explain(ctx, a.T, v); err != nil {
			return err
		}
		if err := printTest(a, test.Result(v), test.Overview); err != nil {
			return err
		}
	}
	replay.RecordResults(&a.Record, test.Result(v))
	return nil
}

// printTest leaves out the message of a failure, with which the timeline ends.
func printTest(a *cli.App, r report.Result, overview []string) error {
	text := fmt.Sprintf("\n%s: %s\n", render.OnOneLine(r.Controller+" "+r.Scenario), r.Verdict)
	if r.Detail != "" {
		text += report.Printable(r.Detail) + "\n"
	}
	if len(overview) > 0 {
		text += "\nThe failures of this trace, by cause:\n"
	}
	for _, line := range overview {
		text += "  " + render.OnOneLine(line) + "\n"
	}
	_, err := fmt.Fprint(a.Out, text)
	return err
}
