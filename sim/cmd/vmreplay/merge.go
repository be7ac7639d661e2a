package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/search"
)

func (a *app) mergeCommand() *cobra.Command {
	var format string
	c := &cobra.Command{
		Use:   "merge REPORT...",
		Short: "merge the reports of a sharded search",
		Long: `merge reads reports of "vmreplay explore --shard i/n --format json" and prints one
report. It needs every shard of the same search.

Exit codes: 0 no new finding, 1 a new finding, 2 bad input, 3 a run hung or was
nondeterministic.`,
		Example: `  vmreplay merge shard-*.json`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, files []string) error {
			write, err := a.searchWriter(format)
			if err != nil {
				return err
			}
			var all []*search.Report
			for _, file := range files {
				reports, err := readReports(file)
				if err != nil {
					return err
				}
				all = append(all, reports...)
			}
			merged, err := search.Merge(all)
			if err != nil {
				return err
			}
			result := &explore.Result{Reports: merged, Summary: search.Summarize(merged)}
			result.Summary.SuggestReplay(false)
			if err := write(a.out, result); err != nil {
				return err
			}
			return exitFor(explore.VerdictOf(merged))
		},
	}
	searchFormatFlag(c, &format)
	c.Flags().BoolVarP(&a.verbose, "verbose", "v", false, verboseSearch)
	return c
}

func readReports(file string) ([]*search.Report, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	reports, err := search.ReadReports(text)
	if err != nil {
		return nil, fmt.Errorf("%s: expected a report of vmreplay explore --format json: %w", file, err)
	}
	return reports, nil
}
