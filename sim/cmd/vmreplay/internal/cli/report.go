package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/files"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// ReportFlag adds --report. The command must call prepareReports before it runs anything.
func (a *App) ReportFlag(c *cobra.Command) {
	c.Flags().StringArrayVar(&a.ReportSpecs, "report", nil,
		"write reports: html=FILE, junit=FILE, trace=FILE (for ui.perfetto.dev), markdown=FILE, json=FILE, github; separate several with commas")
	cmdline.CompleteReports(c)
}

// PrepareReports parses --report and checks that the files can be written.
func (a *App) PrepareReports(r *replay.Reports) (err error) {
	if r.Files, err = files.Parse(a.ReportSpecs); err == nil {
		err = cmp.Or(checkInputsSurvive(a.ReportSpecs, a.flags), r.Files.Check())
	}
	if err != nil {
		return fmt.Errorf("--report: %w", err)
	}
	return nil
}

// checkInputsSurvive returns an error if a report would replace a file that the command line names as an input, such as the
// log of reproduce. specs are valid values of --report.
func checkInputsSurvive(specs []string, flags *pflag.FlagSet) error {
	if len(specs) == 0 {
		return nil
	}
	inputs := slices.Clone(flags.Args())
	if dash := flags.ArgsLenAtDash(); dash >= 0 { // the rest belongs to another program
		inputs = inputs[:dash]
	}
	for _, name := range []string{"replay", "baseline"} {
		if flag := flags.Lookup(name); flag != nil {
			inputs = append(inputs, flag.Value.String())
		}
	}
	for spec := range strings.SplitSeq(strings.Join(specs, ","), ",") {
		_, path, _ := strings.Cut(strings.TrimSpace(spec), "=")
		if slices.ContainsFunc(inputs, func(input string) bool { return isSameRegularFile(input, path) }) {
			return fmt.Errorf("%s: expected a file for the report, found an input of this command: give the report another path", spec)
		}
	}
	return nil
}

func isSameRegularFile(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && first.Mode().IsRegular() && os.SameFile(first, second)
}

// Conclude adds a record to that of the command, writes the report files, and then calls show to print the results.
// The files come first because the reader of standard output may stop early.
func (a *App) Conclude(r *replay.Reports, runs []page.Run, record *verdict.Record, show func() error) error {
	a.Record.Add(record)
	written, unwritten := a.writeReports(a.Err, r, runs)
	if unwritten != nil {
		unwritten = fmt.Errorf("--report: %w", unwritten)
	}
	if err := show(); err != nil {
		return errors.Join(err, unwritten)
	}
	for _, path := range written {
		if !a.Quiet {
			fmt.Fprintf(a.Err, "wrote %s\n", render.OnOneLine(path))
		}
	}
	return unwritten
}

// A publication is what the report files of a command show.
type publication struct {
	runs   []page.Run
	passes bool
}

// writeReports writes the report files as views of the command's record. stream receives the reports that have no file.
func (a *App) writeReports(stream io.Writer, r *replay.Reports, runs []page.Run) (paths []string, _ error) {
	a.Published = &publication{runs: runs, passes: a.Record.Passed()}
	if r.Search != nil {
		for _, objection := range replay.Unlisted(runs, &a.Record) {
			r.Search.Objections = append(r.Search.Objections, objection.Unexpected)
		}
	}
	return r.Files.Write(stream, replay.Agree(runs, &a.Record), page.Options{Versions: Versions(), Search: r.Search})
}

// reportFailure writes the report files of a command that has not passed, unless they say so already. Otherwise a command
// that ends early, for example because a shard is missing, would leave the green reports of an earlier job.
func (a *App) reportFailure() {
	isReported := a.Published != nil && !a.Published.passes
	var reports replay.Reports
	if isReported || len(a.ReportSpecs) == 0 || a.flags == nil {
		return
	}
	// The command has printed this error, or an earlier one. On a full disk, the attempt to write removes the old reports.
	if err := a.PrepareReports(&reports); err != nil && !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) {
		return
	}
	stream, runs := a.Err, []page.Run(nil)
	if a.Published != nil {
		stream, runs = io.Discard, a.Published.runs
	}
	_, _ = a.writeReports(stream, &reports, runs) // the command fails in any case
}
