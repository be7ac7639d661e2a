package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/explore"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/report/timeline"
)

// A namedRace is the finding of a suite that a command's argument names.
type namedRace struct {
	*racefile.RaceFile
	argument string
	build    launch.Options
}

// takesRace makes a command call run instead if its only argument names the finding of a suite. The command then accepts
// the listed flags and --build-flag, which s holds.
func (a *app) takesRace(c *cobra.Command, s *scenario.Selection, flags []string, run func(namedRace) error) {
	usual := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) != 1 {
			return usual(c, args)
		}
		f, err := racefile.Find(args[0])
		if err != nil {
			return err
		} else if f == nil {
			return usual(c, args)
		}
		if flag := otherFlag(c, flags); flag != "" {
			return fmt.Errorf("--%s: expected a scenario, found %s, the finding of a suite, whose file decides how it runs: remove the flag", flag, args[0])
		}
		err = run(namedRace{f, args[0], a.suiteBuild(s)})
		if errors.Is(err, context.Canceled) {
			return a.stopped("interrupted")
		}
		return err
	}
}

// otherFlag returns the name of a given flag that is neither listed nor --build-flag, or "".
func otherFlag(c *cobra.Command, listed []string) (name string) {
	c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Name != "build-flag" && !slices.Contains(listed, flag.Name) {
			name = flag.Name
		}
	})
	return name
}

func (a *app) suiteBuild(s *scenario.Selection) launch.Options {
	return launch.Options{Streams: a.streams(), Env: a.scratch.UserEnviron(), Args: s.Trees.BuildFlags}
}

// refuseRaces returns an error if an argument names the finding of a suite. expected says what the command takes.
func refuseRaces(expected string, args ...string) error {
	for _, arg := range args {
		if f, err := racefile.Find(arg); err != nil {
			return err
		} else if f != nil {
			return fmt.Errorf("%s: expected %s, found the finding of a suite, which is the test %q in %s under a schedule: "+
				"pass it alone to vmreplay run, show, debug or confirm", arg, expected, f.Race.Test.Name, f.Package)
		}
	}
	return nil
}

// withRace builds a finding's suite, replays the finding and calls use. With strict, a replay that tests nothing fails.
func (a *app) withRace(f namedRace, strict bool, use func(context.Context, *races.BuiltSuite, *racefile.View) error) error {
	ctx, stop := a.untilSignal()
	defer stop()
	s, release, err := launch.Open(ctx, f.RaceFile, f.build)
	if err != nil {
		return err
	}
	defer release()
	v, err := racefile.Replay(ctx, races.Simulate(a.t), s, &f.Race)
	if err == nil && v.IsAsSaved() {
		return use(ctx, s, v)
	}
	r, err := findings.Refresh(ctx, findings.Judging{Runner: races.Simulate(a.t), Jobs: runtime.NumCPU()}, s, f.RaceFile, a.err)
	if err != nil {
		return err
	}
	v, err = racefile.Replay(ctx, races.Simulate(a.t), s, &f.Race)
	if err != nil {
		return err
	}
	item := verdict.Item{Kind: verdict.Finding, Name: f.argument}
	switch {
	case r.Outcome == races.Inconclusive:
		a.record.Set(item, verdict.Unfinished, "the replay has no verdict")
	case strict && (r.Untested() || r.Outcome == races.Absent):
		a.record.Set(item, verdict.Failed, "--strict: the replay has tested nothing")
	}
	return use(ctx, s, v)
}

// describe returns the finding with a command that works even if only its file is at hand.
func (f namedRace) describe(s *races.BuiltSuite) *render.Description {
	told := findings.Describe(s, &f.Race)
	told.Replay = render.ReplayByID(report.Quote(f.argument))
	return told
}

// printRace prints the finding if its run still fails in the same way, and otherwise what has changed.
func (a *app) printRace(f namedRace, s *races.BuiltSuite, v *racefile.View, r report.Result) (err error) {
	o := a.tableOptions(false)
	if r.Remark != "" {
		fmt.Fprintln(a.out, report.Printable(r.Remark))
	}
	if !v.FailsAsFound() || r.Status != "" {
		return report.Explain(a.out, []report.Result{r}, o)
	}
	_, err = io.WriteString(a.out, f.describe(s).Render(render.Layout{Width: o.Width, Verbose: a.verbose}))
	return err
}

func (a *app) showRace(f namedRace, o timeline.Options) error {
	return a.withRace(f, false, func(ctx context.Context, s *races.BuiltSuite, v *racefile.View) error {
		result, err := v.Result(), v.Print(a.out, o)
		if err == nil && o.Points {
			err = v.PrintStallPoints(ctx, races.Simulate(a.t), a.out)
		}
		if result.Replay = ""; err == nil && !a.quiet {
			fmt.Fprintln(a.out)
			err = a.printRace(f, s, v, result)
		}
		if err != nil {
			return err
		}
		replay.RecordResults(&a.record, result)
		return nil
	})
}

// runRace replays a finding and writes the reports. If write is nil, it prints the finding.
func (a *app) runRace(f namedRace, r *replay.PlanRunner, write func(io.Writer, []report.Result) error) error {
	if err := a.prepareReports(&r.Reports); err != nil {
		return err
	}
	return a.withRace(f, r.Strict, func(ctx context.Context, s *races.BuiltSuite, v *racefile.View) error {
		err := v.Repeat(ctx, races.Simulate(a.t), r.Repeat)
		runs := []page.Run{{Result: v.Result()}}
		if err == nil && r.Reports.Files.NeedsRecords() {
			runs, err = v.Runs(ctx, races.Simulate(a.t))
		}
		if err != nil {
			return err
		}
		a.onSignal(finish)
		runs[0].Replay = "vmreplay show " + report.Quote(f.argument)
		if v.FailsAsFound() && runs[0].Status == "" {
			summary := &render.Summary{Scenarios: 1, Schedules: 1, Findings: []render.Description{*f.describe(s)}}
			r.Reports.Search = (&explore.SessionResult{Summary: summary, Runs: runs}).Overview()
		}
		results := page.Results(runs[:1])
		return a.conclude(&r.Reports, runs, replay.RecordOf(results...), func() error {
			if write != nil {
				return write(a.out, results)
			}
			return a.printRace(f, s, v, results[0])
		})
	})
}
