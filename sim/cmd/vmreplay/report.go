package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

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
		err = r.Files.Check()
	}
	if err != nil {
		return fmt.Errorf("--report: %w", err)
	}
	return nil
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
