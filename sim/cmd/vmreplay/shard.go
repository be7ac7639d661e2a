package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
)

// jobIndexVariable holds the index of a pod of an Indexed Job, from 0.
const jobIndexVariable = "JOB_COMPLETION_INDEX"

const shardUsage = "run the i-th of n parts of the search, as `i/n`, and record it in --out for vmreplay merge; job/n takes i from a Kubernetes Indexed Job"

// parseShard parses the value of --shard.
func parseShard(s string) (i, n int, err error) {
	part, all, _ := strings.Cut(s, "/")
	if part == "job" {
		index, err := strconv.Atoi(os.Getenv(jobIndexVariable))
		if err != nil {
			return 0, 0, fmt.Errorf("--shard %s: expected a number in %s, as in a pod of an Indexed Job, found %q", s, jobIndexVariable, os.Getenv(jobIndexVariable))
		}
		return parseShard(fmt.Sprintf("%d/%s", index+1, all))
	}
	i, err1 := strconv.Atoi(part)
	n, err2 := strconv.Atoi(all)
	if err1 != nil || err2 != nil || n < 1 || i < 1 || i > n {
		return 0, 0, fmt.Errorf("--shard: expected i/n with i from 1 to n, found %q", s)
	}
	return i, n, nil
}

// resultFlags are the flags of try that concern its result. In a sharded search, merge takes them.
var resultFlags = []string{"baseline", "update-baseline", "keep", "save", "report", "coverprofile", "min-coverage", "write", "upgrade-from"}

// tryShard runs one part of a search.
func (a *app) tryShard(c *cobra.Command, o *pipeline.Options, shard string) error {
	index, count, err := parseShard(shard)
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
	if _, err := a.prepareTry(c, o, "table"); err != nil {
		return err
	}
	ctx, stop := a.untilSignal()
	defer stop()
	part := verdict.Item{Kind: verdict.Search, Name: fmt.Sprintf("shard %d/%d", index, count)}
	a.record.Plan(part)
	finished, err := command.TryShard(ctx, o, index, count)
	if err != nil {
		return a.searchError(err)
	}
	if !finished {
		return a.interrupted("the same command continues the shard")
	}
	a.record.Set(part, verdict.Passed, "")
	return nil
}
