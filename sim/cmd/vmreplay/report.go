package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/replay"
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

// conclude writes the report files, then calls show to print the results, and returns the exit
// code for the verdict. The files come first because the reader of standard output may stop early.
func (a *app) conclude(r *replay.Reports, runs []page.Run, v replay.Verdict, show func() error) error {
	written, unwritten := r.Files.Write(a.err, runs, page.Options{Versions: versions(), Search: r.Search})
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
	if unwritten != nil {
		return unwritten
	}
	return exitFor(v)
}
