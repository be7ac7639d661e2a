package testcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/finding/objectlog"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
)

// ObjectFlags adds --object and --at to show, which has its flags for the timeline already.
func ObjectFlags(c *cobra.Command, q *objectlog.ObjectQuery) {
	c.Flags().StringArrayVar(&q.Selectors, "object", nil, "print the `OBJECTS` 'KIND' or 'KIND NAMESPACE/NAME' as YAML; * matches any text (repeatable)")
	c.Flags().StringVar(&q.At, "at", "", "the `INSTANT` for --object: a time such as 5s, a step's number or decision point, or the name of a timeline event (default: the end)")
	for _, ofTimeline := range []string{"brief", "code", "points", "steps"} {
		c.MarkFlagsMutuallyExclusive("object", ofTimeline)
	}
	c.PreRunE = func(*cobra.Command, []string) error {
		if q.At != "" && !q.IsSet() {
			return fmt.Errorf("--at %s: expected --object too, which says what to print at that instant", q.At)
		}
		return nil
	}
}

// ShowRaceObjects replays the finding of a suite, and prints objects.
func ShowRaceObjects(a *cli.App, f NamedRace, q objectlog.ObjectQuery) error {
	return withRace(a, f, findings.Judging{}, func(_ context.Context, r *replayedRace) error {
		for _, remark := range r.replay.Remarks() {
			fmt.Fprintln(a.Err, report.Printable(remark))
		}
		return r.view.PrintObjects(a.Out, q)
	})
}

// ShowTestObjects repeats a plain run, and prints the objects of one test.
func ShowTestObjects(a *cli.App, test *plainrun.ChosenTest, build launch.Options, q objectlog.ObjectQuery) error {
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
	if difference := test.Difference(v); difference != "" {
		fmt.Fprintln(a.Err, "warning:", difference)
	}
	return v.PrintObjects(a.Out, q)
}
