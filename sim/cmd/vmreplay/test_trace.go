package main

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/timeline"
)

// showTest repeats a plain run, and prints the timeline and the verdict of one test.
func (a *app) showTest(test *plainrun.ChosenTest, build launch.Options, o timeline.Options) error {
	ctx, stop := a.untilSignal()
	defer stop()
	release, err := launch.OpenTest(ctx, test, build)
	if err != nil {
		return err
	}
	defer release()
	v, err := test.Repeat(ctx, execute.Simulate(a.t))
	if err != nil {
		return err
	}
	if err := v.Print(a.out, o); err != nil {
		return err
	}
	if difference := test.Difference(v); difference != "" {
		fmt.Fprintln(a.err, "warning:", difference)
	}
	if !a.quiet {
		if err := test.Explain(ctx, a.t, v); err != nil {
			return err
		}
		if err := a.printTest(test.Result(v), test.Overview); err != nil {
			return err
		}
	}
	replay.RecordResults(&a.record, test.Result(v))
	return nil
}

// printTest leaves out the message of a failure, with which the timeline ends.
func (a *app) printTest(r report.Result, overview []string) error {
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
	_, err := fmt.Fprint(a.out, text)
	return err
}
