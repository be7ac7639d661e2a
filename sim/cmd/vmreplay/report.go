package main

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

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
	"github.com/vmreplay/vmreplay/sim/report/files"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

// reportFlag adds --report. The command must call prepareReports before it runs anything.
func (a *app) reportFlag(c *cobra.Command) {
	c.Flags().StringArrayVar(&a.reportSpecs, "report", nil,
		"write reports: html=FILE, junit=FILE, trace=FILE (for ui.perfetto.dev), markdown=FILE, json=FILE, github; separate several with commas")
	completeReports(c)
}

// prepareReports parses --report and checks that the files can be written.
func (a *app) prepareReports(r *replay.Reports) (err error) {
	if r.Files, err = files.Parse(a.reportSpecs); err == nil {
		err = cmp.Or(checkInputsSurvive(a.reportSpecs, a.flags), r.Files.Check())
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

// conclude adds a record to that of the command, writes the report files, and then calls show to print the results.
// The files come first because the reader of standard output may stop early.
func (a *app) conclude(r *replay.Reports, runs []page.Run, record *verdict.Record, show func() error) error {
	a.record.Add(record)
	written, unwritten := a.writeReports(a.err, r, runs)
	if unwritten != nil {
		unwritten = fmt.Errorf("--report: %w", unwritten)
	}
	if err := show(); err != nil {
		return errors.Join(err, unwritten)
	}
	for _, path := range written {
		if !a.quiet {
			fmt.Fprintf(a.err, "wrote %s\n", render.OnOneLine(path))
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
func (a *app) writeReports(stream io.Writer, r *replay.Reports, runs []page.Run) (paths []string, _ error) {
	a.published = &publication{runs: runs, passes: a.record.Passed()}
	if r.Search != nil {
		for _, objection := range replay.Unlisted(runs, &a.record) {
			r.Search.Objections = append(r.Search.Objections, objection.Unexpected)
		}
	}
	return r.Files.Write(stream, replay.Agree(runs, &a.record), page.Options{Versions: versions(), Search: r.Search})
}

// reportFailure writes the report files of a command that has not passed, unless they say so already. Otherwise a command
// that ends early, for example because a shard is missing, would leave the green reports of an earlier job.
func (a *app) reportFailure() {
	isReported := a.published != nil && !a.published.passes
	var reports replay.Reports
	if isReported || len(a.reportSpecs) == 0 || a.flags == nil {
		return
	}
	// The command has printed this error, or an earlier one. On a full disk, the attempt to write removes the old reports.
	if err := a.prepareReports(&reports); err != nil && !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) {
		return
	}
	stream, runs := a.err, []page.Run(nil)
	if a.published != nil {
		stream, runs = io.Discard, a.published.runs
	}
	_, _ = a.writeReports(stream, &reports, runs) // the command fails in any case
}
