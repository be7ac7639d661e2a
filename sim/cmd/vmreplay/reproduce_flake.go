package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/flake"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	suitesearch "github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testlog"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// The flags of reproduce that apply only to the log of a test, and those that apply to any input. Each other flag says that
// the input is about an operator.
var (
	onlyForTests = []string{"jobs", "test", "date"}
	forAnyReport = []string{"for", "budget", "seed", "dir", "package", "build-flag", "format", "report", "save", "quiet", "verbose", "allow-programs"}
)

// operatorFlag returns a flag that the user has set and that applies only to an operator, or "".
func operatorFlag(c *cobra.Command) (name string) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed && f.Value.String() != "false" && !slices.Contains(onlyForTests, f.Name) && !slices.Contains(forAnyReport, f.Name) {
			name = f.Name
		}
	})
	return name
}

// readTestLog reads the input. An argument that is no file may be a test's name, so the error says how to pass one.
func readTestLog(in *bugreport.ReportFiles, log *testlog.TestLog) error {
	err := in.Preview(log.Add)
	var missing *fs.PathError
	if errors.Is(err, fs.ErrNotExist) && errors.As(err, &missing) && slices.Contains(in.Paths, missing.Path) {
		return fmt.Errorf("%w; if that is the name of a test, run: echo %s | vmreplay reproduce -", err, shellword.Quote(missing.Path))
	}
	return err
}

// chooseFlake returns the failed test that the input is about. If the input is about an operator, chooseFlake says why and
// returns nil. It may set o.Report.
func chooseFlake(a *cli.App, c *cobra.Command, o *reproduceOptions, in *bugreport.ReportFiles) (*flake.ChosenFailure, error) {
	if name := operatorFlag(c); name != "" {
		announceBugReport(a, "--"+name+" rules out tests")
		return nil, nil
	}
	var log testlog.TestLog
	if err := readTestLog(in, &log); err != nil {
		return nil, err
	}
	if checkout, err := testlog.OpenModules(o.Dir); err == nil { // a report about a model needs no checkout
		log.Complete(checkout)
		log.SupplyName(o.flake.Name, checkout)
	}
	if !log.HasTests && len(log.Failures) == 0 {
		announceBugReport(a, "it names no failed test of this checkout", "if it is the output of a test, add --test with the name of that test")
		return nil, nil
	}
	in.Progress = readProgress(a)
	if log.IsUncertain() {
		o.Report = asBugReport(c, in, &log)
	}
	if o.Report != nil {
		first := log.Failures[0]
		advice := fmt.Sprintf("to search the test at %s instead, add --test %s", first.Origin, shellword.Quote(mask.Foreign(first.Name)))
		announceBugReport(a, "it only mentions a test", report.Printable(advice))
		return nil, nil
	}
	tree := &o.Search.Selection.Trees
	o.flake.Dir = o.Dir
	o.flake.Package = tree.Package
	o.flake.Test = launch.Options{Args: slices.Concat(tree.BuildFlags, o.Choice.Args), Env: a.Scratch.UserEnviron(), Streams: testcmd.StreamsOf(a)}
	choice, err := flake.Choose(c.Context(), &log, &o.flake)
	if err == nil {
		return choice, nil
	}
	// An issue may quote any test, and the log of an end-to-end test may include the operator's.
	if log.HasOtherText || errors.Is(err, flake.ErrNoSuite) {
		o.Report = asBugReport(c, in, &log)
	}
	if o.Report == nil {
		return nil, fmt.Errorf("%w\nThe input was read as the report of a failed test.\nTo search for the lines that an operator has logged instead, add --operator", err)
	}
	announceBugReport(a, "none of its tests can be searched", strings.Split(report.Printable(err.Error()), "\n")...)
	return nil, nil
}

// asBugReport reads an input with tests as an operator's bug report. It returns nil if the flags or the content rule that out.
func asBugReport(c *cobra.Command, in *bugreport.ReportFiles, log *testlog.TestLog) *bugreport.BugReport {
	if slices.ContainsFunc(onlyForTests, c.Flags().Changed) {
		return nil
	}
	if r, err := in.Report(); err == nil && log.MayBeAboutOperator(r) {
		return r
	}
	return nil
}

// announceBugReport says why the input is read as an operator's bug report.
func announceBugReport(a *cli.App, reason string, details ...string) {
	fmt.Fprint(a.Err, render.Section{Label: "input", Text: "a bug report: " + reason + ", so the search is for its log lines", Details: details})
}

func reproduceFlake(a *cli.App, c *cobra.Command, o *reproduceOptions, choice *flake.ChosenFailure) error {
	if args := o.Choice.Args; len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		return fmt.Errorf(`expected flags of go test after "--", found %s: name a package with --package`, args[0])
	}
	s, f := o.Search, &o.flake
	write, err := a.SearchWriter(o.format)
	start, badDate := testcmd.ParseDate(o.date, time.Now())
	if err := cmp.Or(err, badDate, a.PrepareSearch(c, s)); err != nil {
		return err
	}
	screen := a.Err
	if o.format == "table" {
		screen, write = a.Out, func(io.Writer, *explore.SessionResult) error { return nil }
	}
	f.Test.Seed, f.Test.Start, f.Test.Stuck = s.Seed, start, launch.DefaultStuck
	f.Test.StartsToday = o.date == "today"
	f.Search = suitesearch.Options{Run: execute.Simulate(a.T), Jobs: s.Jobs, Budget: s.Options.Budget}
	f.Command, f.For, f.NeedsRuns, f.OnProgress = o.Command, s.For, c.Flags().Changed("report"), a.Pulse.Report
	f.OnSection = func(section render.Section) {
		fmt.Fprint(screen, report.Fit(report.Printable(section.String()), s.Layout.Width))
	}
	ctx, release := a.UntilSignal()
	defer release()
	r, err := flake.Reproduce(ctx, choice, f)
	a.Pulse.Stop()
	if err != nil {
		return err
	}
	a.OnSignal(cli.Finish)
	if ctx.Err() != nil {
		r.Verdict.Set(cli.WholeCommand, verdict.Unfinished, cli.IncompleteResults)
	}
	s.Layout.FoldMinor = false
	for i := range r.Summary.Findings {
		fmt.Fprint(screen, "\n", r.Summary.Findings[i].Render(s.Layout))
	}
	fmt.Fprintln(screen)
	for _, section := range r.Summary.Sections {
		if section.Role != render.Background || s.Layout.Verbose {
			f.OnSection(section)
		}
	}
	f.OnSection(render.Section{Label: "next", Text: r.Summary.Next[0]})
	if s.Reports.Files.NeedsRecords() {
		s.Reports.Search = r.Overview()
	}
	return cmp.Or(r.Unsaved, a.Conclude(&s.Reports, r.Runs, r.Verdict, func() error {
		if o.format != "json" {
			return write(a.Out, &r.SessionResult)
		}
		return report.WriteJSON(a.Out, struct {
			flake.FlakeOutcome
			Reports []*finding.Report `json:"reports"`
		}{r.Outcome, r.Reports})
	}))
}
