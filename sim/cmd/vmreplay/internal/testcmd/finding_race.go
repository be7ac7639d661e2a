package testcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"runtime"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// defaultSuiteSeed is the default of vmreplay test --seed.
const defaultSuiteSeed = 1

// A NamedRace is the finding of a suite that a command's argument names.
type NamedRace struct {
	*racefile.RaceFile
	argument string
	Build    launch.Options
}

// A replayedRace is the replay of a suite's finding, with one of its runs: a failing one if there is any.
type replayedRace struct {
	// namedRace has the schedule of that run.
	NamedRace
	suite  *suite.BuiltSuite
	view   *racefile.View
	replay *findings.NamedReplay
	// verdict is the one of vmreplay test --replay.
	verdict *verdict.Record
}

// withRace builds a finding's suite, replays the finding and calls use, which may record the verdict. j has the settings of the
// replay apart from the runner.
func withRace(a *cli.App, f NamedRace, j findings.Judging, use func(context.Context, *replayedRace) error) error {
	ctx, stop := a.UntilSignal()
	defer stop()
	s, release, err := launch.Open(ctx, f.RaceFile, f.Build)
	if err != nil {
		return err
	}
	defer release()
	j.Runner = execute.Simulate(a.T)
	j.Jobs = cmp.Or(j.Jobs, runtime.NumCPU())
	replayed, err := findings.ReplayNamed(ctx, &j, s, f.RaceFile, defaultSuiteSeed, a.Err)
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	f.RaceFile = replayed.Current
	r := &replayedRace{NamedRace: f, suite: s, replay: replayed, verdict: replayed.Conclude(ctx).Verdict}
	r.view, err = racefile.Replay(ctx, j.Runner, s, &f.Race)
	if err != nil && replayed.Outcome == similar.Inconclusive { // the run has not reached the test, so there is nothing to show
		a.Fail(err)
		a.Record.Add(r.verdict)
		return nil
	}
	if err != nil {
		return err
	}
	return use(ctx, r)
}

// judge adds to the verdict that the view's run is unreliable, if it is, and adds the remarks of the replay to its result.
func (r *replayedRace) judge(result *report.Result) {
	expectsPass := r.replay.Failure == nil && r.replay.Other == nil && r.replay.Outcome != similar.Inconclusive
	if expectsPass && result.Verdict == report.Fail && result.Status == "" {
		result.Status = report.Nondeterministic
		result.Detail = "the schedule has passed in one run, and fails in another"
	}
	if result.Status != "" {
		replay.RecordResults(r.verdict, *result)
	}
	remarks := r.replay.Remarks()
	if result.Verdict == report.Fail && result.Remark != "" { // the remark of a passing run does not know the similar schedules
		remarks = append(remarks, result.Remark)
	}
	isOfFailingTest := r.Race.Advice == "" && r.Race.Schedule.Probe == nil
	if isOfFailingTest && r.replay.Outcome == similar.Fails && result.Verdict == report.Pass {
		remarks = append(remarks, r.Race.ID+" has failed in one run, but passes in the run that is shown, so the suite is nondeterministic")
	}
	result.Remark = strings.Join(remarks, "\n")
}

// describe returns the finding with a command that works even if only its file is at hand.
func (r *replayedRace) describe() *render.Description {
	told := findings.Describe(r.suite, &r.Race)
	told.Replay = render.ReplayInSuite(r.argument)
	return told
}

// printRace prints the finding if its run still fails in the same way, and otherwise what has changed.
func printRace(a *cli.App, r *replayedRace, result report.Result) (err error) {
	o := a.TableOptions(false)
	if result.Remark != "" {
		fmt.Fprintln(a.Out, report.Printable(result.Remark))
	}
	switch {
	case r.view.FailsAsFound() && result.Status == "":
		_, err = io.WriteString(a.Out, r.describe().Render(render.Layout{Width: o.Width, Verbose: a.Verbose}))
	case !r.verdict.Passed():
		err = report.Explain(a.Out, []report.Result{result}, o)
	}
	return err
}

// ShowRace replays the finding of a suite, and prints its timeline.
func ShowRace(a *cli.App, f NamedRace, o timeline.Options) error {
	return withRace(a, f, findings.Judging{}, func(ctx context.Context, r *replayedRace) error {
		result := r.view.Result()
		result.Replay = ""
		r.judge(&result)
		a.Record.Add(r.verdict)
		err := r.view.Print(a.Out, o)
		if err == nil && o.Points {
			err = r.view.PrintStallPoints(ctx, execute.Simulate(a.T), a.Out)
		}
		if err != nil || a.Quiet {
			return err
		}
		fmt.Fprintln(a.Out)
		return printRace(a, r, result)
	})
}

// RunRace replays a finding and writes the reports. If write is nil, it prints the finding.
func RunRace(a *cli.App, f NamedRace, runner *replay.PlanRunner, write func(io.Writer, []report.Result) error) error {
	reports := &runner.Reports
	if err := a.PrepareReports(reports); err != nil {
		return err
	}
	return withRace(a, f, findings.Judging{Strict: runner.Strict, Jobs: runner.Jobs}, func(ctx context.Context, r *replayedRace) error {
		err := r.view.Repeat(ctx, execute.Simulate(a.T), runner.Repeat)
		runs := []page.Run{{Result: r.view.Result()}}
		if err == nil && reports.Files.NeedsRecords() {
			runs, err = r.view.Runs(ctx, execute.Simulate(a.T))
		}
		if err != nil {
			return err
		}
		a.OnSignal(cli.Finish)
		result := &runs[0].Result
		result.Replay = "vmreplay show " + shellword.Quote(r.argument)
		r.judge(result)
		if r.view.FailsAsFound() && result.Status == "" {
			summary := &render.Summary{Scenarios: 1, Schedules: 1, Findings: []render.Description{*r.describe()}}
			reports.Search = (&explore.SessionResult{Summary: summary, Runs: runs}).Overview()
		}
		return a.Conclude(reports, runs, r.verdict, func() error {
			if write != nil {
				return write(a.Out, page.Results(replay.Agree(runs[:1], r.verdict)))
			}
			return printRace(a, r, *result)
		})
	})
}
