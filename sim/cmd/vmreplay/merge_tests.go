package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/suite/shardmerge"
)

// mergeTests gives the verdict of a plain vmreplay test from the files of its shards, which are at the paths.
func mergeTests(a *cli.App, c *cobra.Command, paths, files []string) error {
	for _, path := range paths {
		journals, _ := shard.Find([]string{path}) // the error says that there is none
		if holdsJournals(path) && len(journals) > 0 {
			return fmt.Errorf("%s: expected only the shards of vmreplay test, found those of try too: give the two commands different folders for --out", path)
		}
	}
	var unusable error
	c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !slices.Contains([]string{"report", "quiet"}, flag.Name) {
			unusable = fmt.Errorf("--%s: expected the shards of a search with this flag, found those of a plain vmreplay test, which take only --report and --quiet", flag.Name)
		}
	})
	if unusable != nil {
		return unusable
	}
	var reports replay.Reports
	if err := a.PrepareReports(&reports); err != nil {
		return err
	}
	merged, err := shardmerge.Merge(files)
	if err != nil {
		return err
	}
	return a.Conclude(&reports, merged.Runs, merged.Verdict, func() error {
		_, err := io.WriteString(a.Out, merged.Text())
		return err
	})
}
