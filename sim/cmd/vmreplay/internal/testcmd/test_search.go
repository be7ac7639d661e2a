package testcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/diff/racegate"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// NamesBugs reports whether a value of --fail-on is the class of a suite's bugs, which findings print in two ways.
func NamesBugs(class string) bool { return class == "controller" || class == "code" }

// suiteFlags are the flags of vmreplay test that concern findings.
type suiteFlags struct {
	limits findings.Limits
	// session holds the flags that other searches have too.
	session               explore.Session
	shard, replay, format string
	base                  string
	save, strict          bool
	// out, divide and undivided are for the shards of a plain run.
	out               string
	divide, undivided []string
}

func addSuiteFlags(a *cli.App, c *cobra.Command, s *suiteFlags) {
	f := c.Flags()
	f.DurationVar(&s.limits.For, "for", 0, "search the selected tests for races for this time, which all suites share and which starts after the build; the analysis of a failure may take 30s or a quarter longer; without --budget, it continues the earlier searches")
	f.IntVar(&s.limits.Budget, "budget", 0, "search with this many schedules for each suite; a schedule runs each selected test once")
	f.StringVar(&s.base, "base", "", "try the faults that can meet the change since this git `revision`, and fail only for a finding that the revision does not have")
	f.BoolVar(&s.limits.Probes, "probes", false, "add probes to a search, which look for missing watches and stuck deletions; their findings are advice")
	f.IntVar(&s.session.Jobs, "jobs", runtime.NumCPU(), "the number of parallel runs of a search or a replay")
	f.StringVar(&s.shard, "shard", "", "run the i-th of n parts of the tests, or of a search, as `i/n`; vmreplay merge joins the folders of --out, or a search's --format json")
	f.StringVar(&s.out, "out", "", "the `folder` in which a shard of a plain run records its results for vmreplay merge")
	f.StringSliceVar(&s.divide, "divide", nil, "divide the tests of these `suites` among the shards, because they do not affect each other: ./internal/controller,./test/...")
	f.StringSliceVar(&s.undivided, "undivided", nil, "keep these `suites` whole, and divide the others, or those of --divide")
	f.StringVar(&s.replay, "replay", "", "replay the finding with this `ID` or file, with the suite's own output")
	f.BoolVar(&s.save, "save", false, "write the findings to "+racefile.Folder+" in their packages, where every later run replays them; that of a probe needs --replay")
	f.BoolVar(&a.Verbose, "verbose", false, "print whole messages, call stacks and known findings, and all of the suite's output in a replay")
	f.Func("fail-on", "exit with 1 only for a new finding of this `class`: controller, or its synonym code; an undecided race then leaves no verdict (default: any)", func(class string) error {
		switch {
		case NamesBugs(class):
			s.session.FailOn = finding.ControllerBugLevel
		case class == "any":
			s.session.FailOn = consequence.Unknown
		default:
			return fmt.Errorf("expected code, controller or any, found %q", class)
		}
		return nil
	})
	cli.BaselineFlags(c, &s.session)
	cli.SearchFormatFlag(c, &s.format)
	a.ReportFlag(c)
}

func (s *suiteFlags) searches() bool { return s.limits.For > 0 || s.limits.Budget > 0 || s.base != "" }

// check rejects bad values, and flags that would have no effect.
func (s *suiteFlags) check(f *pflag.FlagSet) error {
	err := cli.Positive("--jobs", s.session.Jobs)
	reject := func(applies bool, why string, names ...string) {
		for _, name := range names {
			if applies && f.Changed(name) {
				err = cmp.Or(err, fmt.Errorf("--%s: %s", name, why))
			}
		}
	}
	reject(s.limits.For <= 0, fmt.Sprintf("expected a duration above 0, found %v", s.limits.For), "for")
	reject(s.limits.Budget <= 0, fmt.Sprintf("expected at least 1, found %d", s.limits.Budget), "budget")
	reject(s.replay == "", "expected the ID or the file of a finding, found nothing", "replay")
	reject(s.replay != "", "--replay runs one finding with its own settings: leave out one of the two flags", "for", "budget", "shard", "seed", "fakes", "kubernetes", "update-baseline", "base")
	reject(!s.dividesTests(f), "expected --shard I/N, without a search, because only the shard of a plain run takes this flag; put a flag of the tests after -args", "out", "divide", "undivided")
	reject(!s.searches() && s.replay == "", "expected a search with this flag, found none: add --for or --budget", "save", "format", "update-baseline")
	reject(!s.searches(), "expected a search with this flag, found none: add --for or --budget", "probes")
	reject(s.base == "", "expected a git revision such as main, found nothing", "base")
	reject(s.base != "", "--base tries only a part of the faults: leave out one of the two flags", "update-baseline")
	s.limits.JudgesChange = s.base != ""
	if err == nil && f.Changed("shard") && s.searches() {
		s.limits.Shard, s.limits.Shards, err = cli.ParseShard(s.shard)
		reject(s.limits.Budget < s.limits.Shards && s.limits.Budget > 0, fmt.Sprintf("expected a schedule for each of %d shards, found %d", s.limits.Shards, s.limits.Budget), "budget")
		reject(true, "a shard has only some of the findings: pass the flag to vmreplay merge", "update-baseline")
	}
	return err
}

// JudgingOf reads the baseline, and checks that all output can be written.
func JudgingOf(a *cli.App, s *explore.Session, format string) (findings.Judging, error) {
	_, badFormat := a.SearchWriter(format)
	known, err := finding.OpenBaseline(s.Baseline, s.UpdateBaseline)
	err = cmp.Or(badFormat, err, a.PrepareReports(&s.Reports))
	return findings.Judging{
		Runner: execute.Simulate(a.T), Jobs: s.Jobs, Baseline: known, FailOn: s.FailOn, AcceptsAll: s.UpdateBaseline, Layout: a.Layout(), Files: s.Reports.Files,
	}, err
}

// testSuites runs, searches or replays, as the flags say.
func testSuites(a *cli.App, f *pflag.FlagSet, o gotest.Options, s *suiteFlags) (err error) {
	if err := s.check(f); err != nil {
		return err
	}
	if o.Args, err = goargs.ChangeDirectory(o.Args); err != nil {
		return err
	}
	if o.Judging, err = JudgingOf(a, &s.session, s.format); err != nil {
		return err
	}
	if s.dividesTests(f) {
		if err := s.prepareShard(f, &o); err != nil {
			return err
		}
	}
	o.Base = s.base
	o.Save = s.save
	o.Strict = s.strict
	if s.format != cli.SearchFormats[0].Name { // a program reads standard output
		o.Stdout = o.Stderr
	}
	if s.replay != "" && !f.Changed("date") {
		o.Start = time.Time{}
	}
	if !s.searches() && s.replay == "" && !s.strict && launch.IsOtherGoCommand(o.Command) {
		return relayExit(a, func(ctx context.Context) (int, error) { return gotest.Forward(ctx, o) })
	}
	ctx, release := a.UntilSignal()
	defer release()
	err = testInMode(ctx, a, o, s)
	if errors.Is(err, context.Canceled) {
		return a.Stopped("interrupted")
	}
	return err
}

func testInMode(ctx context.Context, a *cli.App, o gotest.Options, s *suiteFlags) (err error) {
	var out *summary.SearchText
	switch {
	case s.base != "":
		out, err = racegate.Search(ctx, o, s.limits)
	case s.searches():
		out, err = gotest.Search(ctx, o, s.limits)
	case s.replay != "":
		out, err = replayFinding(ctx, o, s.replay)
	default:
		return runTests(ctx, a, o, &s.session.Reports)
	}
	if err != nil {
		return err
	}
	return PublishSuites(a, &s.session, out, s.format, ctx.Err() != nil)
}

// replayFinding carries out --replay.
func replayFinding(ctx context.Context, o gotest.Options, idOrFile string) (*summary.SearchText, error) {
	arg, err := saved.OnlySuiteFinding.Resolve(idOrFile)
	if err != nil {
		return nil, err
	}
	return gotest.Replay(ctx, o, arg.Race)
}

// runTests makes a plain run, and writes its reports.
func runTests(ctx context.Context, a *cli.App, o gotest.Options, reports *replay.Reports) error {
	record, runs, err := gotest.Run(ctx, o)
	if record == nil {
		return err
	}
	a.IsPlainTest = true
	switch {
	case errors.Is(err, context.Canceled):
		record.Set(cli.WholeCommand, verdict.Unfinished, cli.IncompleteResults)
	case err != nil:
		record.Set(cli.WholeCommand, verdict.Rejected, err.Error())
	}
	a.OnSignal(cli.Finish)
	unwritten := a.Conclude(reports, runs, record, func() error { return nil }) // the summary has the verdict
	return errors.Join(err, unwritten)
}

// PublishSuites writes the results of a search of suites.
func PublishSuites(a *cli.App, s *explore.Session, out *summary.SearchText, format string, interrupted bool) error {
	write, err := a.SearchWriter(format)
	if err != nil {
		return err
	}
	if format == cli.SearchFormats[0].Name {
		write = func(w io.Writer, _ *explore.SessionResult) error {
			_, err := io.WriteString(w, out.Text())
			return err
		}
	}
	a.Extent = out.Extent()
	return a.PublishSearch(s, &out.SessionResult, out.Verdict, interrupted, write)
}
