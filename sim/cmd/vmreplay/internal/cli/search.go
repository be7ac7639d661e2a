package cli

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// SearchExitCodes ends the help of the commands that search.
const SearchExitCodes = `Exit codes: 0 no new finding, 1 a new finding, 2 bad input, 3 a run hung or was
nondeterministic, or the search was stopped or left out planned work before it found anything.
With --fail-on, a finding of a lower rank does not count.`

// IncompleteResults is the reason of a search that a signal has ended.
const IncompleteResults = "interrupted: the results are incomplete"

// VerboseSearch is the usage text of --verbose for a search of scenarios.
const VerboseSearch = "also print minor findings in full, call stacks, the analysis, the other ways to each bug, and statistics"

// VerboseOperator is the usage text of --verbose for the commands that take an operator.
const VerboseOperator = "also print each scenario, every guess, the full summary, minor findings in full, and the analysis of each finding"

// Usage texts of --jobs and --out.
const (
	JobsUsage = "the number of parallel runs, at most four per core; it does not change the findings"
	OutUsage  = "keep each finding in this folder instead of the cache, as a scenario that fails until the bug is fixed"
)

// SearchFlags adds the flags that try and explore share.
func (a *App) SearchFlags(c *cobra.Command, s *explore.Session, budget int, format *string) {
	f := c.Flags()
	f.IntVar(&s.Options.Budget, "budget", budget, "the number of schedules to run for each scenario")
	f.DurationVar(&s.For, "for", 0, "stop searching each scenario after this time; without --budget, search until then")
	f.IntVar(&s.Jobs, "jobs", runtime.NumCPU(), JobsUsage)
	f.StringVar(&s.Out, "out", "", OutUsage)
	SearchFormatFlag(c, format)
	a.ReportFlag(c)
}

// ResumeFlag adds --resume.
func ResumeFlag(c *cobra.Command, s *explore.Session) {
	c.Flags().BoolVar(&s.Resume, "resume", false, "continue an interrupted search; needs --out and the same flags")
}

// SaveFlag adds --save to a command that searches scenarios or an operator.
func SaveFlag(c *cobra.Command, s *explore.Session) {
	c.Flags().BoolVar(&s.Saves, "save", false, "keep each finding in the project's usual folder, as a scenario that fails until the bug is fixed")
}

// ChooseFolder applies --save to a search of written scenarios.
func ChooseFolder(s *explore.Session) (err error) {
	if s.Saves {
		s.Out, err = autoproject.FindingsFolder()
	}
	return err
}

// checkSave rejects --save beside a flag that names a folder.
func checkSave(f *pflag.FlagSet, s *explore.Session) error {
	for _, name := range []string{"out", "keep"} {
		if s.Saves && f.Changed(name) {
			return fmt.Errorf("--%s: expected one place for the findings, found --save too: leave out one of the two", name)
		}
	}
	return nil
}

// BaselineFlag adds --baseline.
func BaselineFlag(c *cobra.Command, s *explore.Session) {
	c.Flags().StringVar(&s.Baseline, "baseline", "", "a file of known findings; only other findings fail the search")
}

// BaselineFlags adds --baseline and --update-baseline.
func BaselineFlags(c *cobra.Command, s *explore.Session) {
	BaselineFlag(c, s)
	c.Flags().BoolVar(&s.UpdateBaseline, "update-baseline", false, "add new findings to the baseline, remove those that are gone, and let no finding fail the command")
}

// SearchFormatFlag adds --format to a command that searches.
func SearchFormatFlag(c *cobra.Command, format *string) {
	var names, labels []string
	for _, f := range SearchFormats {
		names, labels = append(names, f.Name), append(labels, f.Name+f.remark)
	}
	last := len(labels) - 1
	c.Flags().StringVar(format, "format", names[0], strings.Join(labels[:last], ", ")+" or "+labels[last])
	cmdline.CompleteWords(c, "format", names...)
}

// PrepareSearch validates the flags of searchFlags, and checks that all output can be written.
func (a *App) PrepareSearch(c *cobra.Command, s *explore.Session) error {
	if s.For > 0 && !c.Flags().Changed("budget") {
		s.Options.Budget = explore.Unlimited
	}
	err := errors.Join(Positive("--budget", s.Options.Budget), Positive("--jobs", s.Jobs), checkSave(c.Flags(), s))
	if c.Flags().Changed("histories") && s.Histories < 0 {
		err = errors.Join(err, fmt.Errorf("--histories: expected at least 0, found %d", s.Histories))
	}
	if s.For < 0 {
		err = errors.Join(err, fmt.Errorf("--for: expected a duration of at least 0, found %s", s.For))
	}
	if err != nil {
		return err
	}
	s.Layout = a.Layout()
	if err := s.Prepare(); err != nil {
		return err
	}
	return a.PrepareReports(&s.Reports)
}

// Layout returns how findings are shown in the terminal.
func (a *App) Layout() render.Layout {
	return render.Layout{Width: a.TableOptions(false).Width, Verbose: a.Verbose, FoldMinor: true}
}

// SearchFormats are the values of --format for the result of searches. The first is the default.
var SearchFormats = []struct {
	// remark follows the name in the help.
	Name, remark string
	write        func(io.Writer, *explore.SessionResult, render.Layout) error
}{
	{"table", "", func(w io.Writer, r *explore.SessionResult, layout render.Layout) error {
		_, err := io.WriteString(w, r.Summary.RenderAll(layout))
		return err
	}},
	{"json", "", func(w io.Writer, r *explore.SessionResult, _ render.Layout) error {
		return report.WriteJSON(w, r.Reports)
	}},
	{"summary", " (Markdown for a pull request)", func(w io.Writer, r *explore.SessionResult, layout render.Layout) error {
		return r.Summary.WriteMarkdownAs(w, layout)
	}},
	{"sarif", "", func(w io.Writer, r *explore.SessionResult, _ render.Layout) error { return r.WriteSARIF(w) }},
}

// SearchWriter returns the writer for the result of searches.
func (a *App) SearchWriter(format string) (func(io.Writer, *explore.SessionResult) error, error) {
	known := Formats[*explore.SessionResult]{}
	for _, f := range SearchFormats {
		known[f.Name] = func(w io.Writer, r *explore.SessionResult) error { return f.write(w, r, a.Layout()) }
	}
	return Writer(format, known)
}

// ConcludeSearch judges the result of a session, writes it, and updates the baseline if asked to.
func (a *App) ConcludeSearch(s *explore.Session, result *explore.SessionResult, interrupted bool, write func(io.Writer, *explore.SessionResult) error) error {
	record := s.Judge(result)
	if !s.UpdateBaseline {
		defer a.explainGate(result, record, s.FailOn)
	}
	return a.PublishSearch(s, result, record, interrupted, write)
}

// PublishSearch is concludeSearch for a caller that has its own record.
func (a *App) PublishSearch(s *explore.Session, result *explore.SessionResult, record *verdict.Record, interrupted bool, write func(io.Writer, *explore.SessionResult) error) error {
	a.OnSignal(Finish)
	failure := result.Unsaved
	var change finding.BaselineUpdate
	var notUpdated error
	if s.UpdateBaseline {
		change, notUpdated = finding.UpdateBaseline(s.Baseline, result.Reports, result.BaselineScope)
		failure = errors.Join(failure, notUpdated)
	}
	if interrupted {
		a.Record.Set(WholeCommand, verdict.Unfinished, IncompleteResults)
	}
	if failure != nil {
		a.Record.Set(WholeCommand, verdict.Rejected, failure.Error())
	}
	a.Record.Add(record)
	result.Conclude(&a.Record)
	if s.Reports.Files.NeedsRecords() {
		s.Reports.Search = result.Overview()
	}
	err := a.Conclude(&s.Reports, result.Runs, nil, func() error { return write(a.Out, result) })
	if interrupted {
		fmt.Fprintln(a.Err, IncompleteResults)
	}
	if s.UpdateBaseline && notUpdated == nil {
		migrated := ""
		if change.Migrated > 0 {
			migrated = fmt.Sprintf(", %d given their current IDs", change.Migrated)
		}
		fmt.Fprintf(a.Err, "updated %s: %s added, %d removed%s\n", render.OnOneLine(s.Baseline), render.Plural(change.Added, "finding"), change.Removed, migrated)
	}
	return errors.Join(err, failure)
}

// SearchError prints the failure of a worker process, which makes the search inconclusive. Other
// errors are bad input.
func (a *App) SearchError(err error) error {
	if _, ok := errors.AsType[faults.WorkerError](err); ok {
		a.Fail(err)
		a.Record.Set(WholeCommand, verdict.Unreliable, err.Error())
		return nil
	}
	return err
}
