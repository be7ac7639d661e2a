package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/timeline"
)

// takesTrace is like takesRace, for the trace that vmreplay test has printed. It adds the flag --test.
func (a *app) takesTrace(c *cobra.Command, s *scenario.Selection, flags []string, run func(*plainrun.ChosenTest, launch.Options) error) {
	name := c.Flags().String("test", "", "for a trace of vmreplay test: the `NAME` of a test or spec, or a part of it (default: the first that failed)")
	usual := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) != 1 && c.Flags().Changed("test") {
			return fmt.Errorf("--test: expected one trace, found %d arguments: pass the trace that vmreplay test has printed", len(args))
		}
		if len(args) != 1 {
			return usual(c, args)
		}
		traced, err := plainrun.Find(args[0])
		switch {
		case err != nil:
			return err
		case traced == nil && c.Flags().Changed("test"):
			return fmt.Errorf("--test: expected the trace of a recent vmreplay test on this machine, found %s: run the tests again, or remove the flag", args[0])
		case traced == nil:
			return usual(c, args)
		}
		if flag := otherFlag(c, append([]string{"test"}, flags...)); flag != "" {
			return fmt.Errorf("--%s: expected a scenario, found %s, a trace of vmreplay test: remove the flag", flag, args[0])
		}
		test, err := traced.Choose(*name)
		if err != nil {
			return err
		}
		err = run(test, a.suiteBuild(s))
		if errors.Is(err, context.Canceled) {
			return a.stopped("interrupted")
		}
		return err
	}
}

// showTest repeats a plain run, and prints the timeline and the verdict of one test.
func (a *app) showTest(test *plainrun.ChosenTest, build launch.Options, o timeline.Options) error {
	ctx, stop := a.untilSignal()
	defer stop()
	release, err := launch.OpenTest(ctx, test, build)
	if err != nil {
		return err
	}
	defer release()
	v, err := test.Repeat(ctx, races.Simulate(a.t))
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
		if err := a.printTest(test.Result(v)); err != nil {
			return err
		}
	}
	replay.RecordResults(&a.record, test.Result(v))
	return nil
}

// printTest leaves out the message of a failure, with which the timeline ends.
func (a *app) printTest(r report.Result) error {
	text := fmt.Sprintf("\n%s: %s\n", render.OnOneLine(r.Controller+" "+r.Scenario), r.Verdict)
	if r.Detail != "" {
		text += report.Printable(r.Detail) + "\n"
	}
	_, err := fmt.Fprint(a.out, text)
	return err
}
