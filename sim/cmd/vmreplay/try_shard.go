package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// resultFlags are the flags of try that concern its result. In a sharded search, merge takes them.
var resultFlags = []string{"baseline", "update-baseline", "keep", "save", "report", "coverprofile", "min-coverage", "write", "upgrade-from"}

// tryShard runs one part of a search.
func tryShard(a *cli.App, c *cobra.Command, o *pipeline.Options, shard string) error {
	index, count, err := cli.ParseShard(shard)
	for _, name := range append([]string{"format", "fail-on"}, resultFlags...) {
		if c.Flags().Changed(name) {
			err = errors.Join(err, fmt.Errorf("--%s: a shard reports no findings: pass the flag to vmreplay merge", name))
		}
	}
	if c.Flags().Changed("for") {
		err = errors.Join(err, errors.New("--for: shards divide a fixed search, so give them a --budget instead"))
	}
	if c.Flags().Changed("scenario") {
		err = errors.Join(err, errors.New("--scenario: shards divide the search of every scenario, so leave out either this flag or --shard"))
	}
	if o.Search.Out == "" {
		err = errors.Join(err, errors.New("--shard: expected --out with a folder for the shard's journal"))
	}
	if err != nil {
		return err
	}
	release, err := o.OpenBundle()
	if err != nil {
		return err
	}
	defer release()
	if _, err := prepareTry(a, c, o, "table"); err != nil {
		return err
	}
	ctx, stop := a.UntilSignal()
	defer stop()
	part := verdict.Item{Kind: verdict.Search, Name: fmt.Sprintf("shard %d/%d", index, count)}
	a.Record.Plan(part)
	finished, err := command.TryShard(ctx, o, index, count)
	if err != nil {
		return a.SearchError(err)
	}
	if !finished {
		return a.Interrupted("the same command continues the shard")
	}
	a.Record.Set(part, verdict.Passed, "")
	return nil
}
