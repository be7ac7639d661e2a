package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/shardmerge"
)

const mergeHelp = `merge gives the verdict of a sharded test run or search. It needs every shard of the same run.

For "vmreplay test --shard i/n --out DIR", pass the folders. merge checks that every test ran
in exactly one shard, and exits as one vmreplay test would have, provided that the tests do not
affect each other. It needs no checkout, and only --report and --quiet apply.

For "vmreplay try --shard i/n --out DIR", pass the folders. merge repeats the search with the
results that the shards have recorded, shrinks the failures, and ends as one try would have.
It needs the operator's checkout or bundle, and takes the flags of try that concern the result.
For the shards of an earlier version of vmreplay, it makes all their runs again.

For "vmreplay explore --shard i/n --format json", pass the reports. Only --format,
--fail-on and --verbose apply. The reports of "vmreplay test --budget N --shard i/n --format
json" also take --baseline, --update-baseline and --report.
See docs/guides/ci.md#sharding.

` + cli.SearchExitCodes + coverageExitCodes

func mergeCommand(a *cli.App) *cobra.Command {
	o := tryOptions(a)
	var format string
	var gate rankOrClass
	c := &cobra.Command{
		Use:   "merge DIR... | REPORT...",
		Short: "give the verdict of a sharded test run or search",
		Long:  mergeHelp,
		Example: `  vmreplay merge shards --baseline vmreplay/baseline.yaml --save
  vmreplay merge shards --operator operator.bundle
  vmreplay merge shards --report junit=junit.xml
  vmreplay merge shard-*.json`,
		Args: cmdline.AtLeastOne("the folders or JSON reports of the shards"),
		RunE: func(c *cobra.Command, paths []string) (err error) {
			ofTests, err := shardmerge.Find(paths)
			if err != nil {
				return err
			}
			if len(ofTests) > 0 {
				return mergeTests(a, c, paths, ofTests)
			}
			var merged []*finding.Report
			if !slices.ContainsFunc(paths, holdsJournals) {
				if merged, err = mergeFiles(a, paths); err != nil {
					return err
				}
			}
			switch {
			case slices.ContainsFunc(merged, func(r *finding.Report) bool { return r.Suite != nil }):
				if c.Flags().Changed("fail-on") && !gate.isClass {
					return fmt.Errorf("--fail-on: expected controller for the reports of vmreplay test, found %s", o.Search.FailOn)
				}
				if err := rejectJournalFlags(c, paths[0], "baseline", "update-baseline", "report"); err != nil {
					return err
				}
				return mergeSuites(c.Context(), a, o.Search, merged, format)
			case gate.isClass:
				return fmt.Errorf("--fail-on controller: expected the reports of vmreplay test, found %s", paths[0])
			case merged == nil:
				return mergeJournals(a, c, o, paths, format)
			case o.Search.FailOn == consequence.Regression:
				return fmt.Errorf("--fail-on regression: expected the folders of try's shards, found the report %s: name a rank instead", paths[0])
			}
			if err := rejectJournalFlags(c, paths[0]); err != nil {
				return err
			}
			return mergeReports(a, merged, format, o.Search.FailOn)
		},
	}
	f := c.Flags()
	f.StringVar(&o.Dir, "operator", "", "the checkout or bundle that the shards have searched (default: the working directory)")
	f.IntVar(&o.Search.Jobs, "jobs", runtime.NumCPU(), cli.JobsUsage)
	f.StringVar(&o.Search.Out, "out", "", cli.OutUsage)
	cli.SaveFlag(c, o.Search)
	cli.BaselineFlags(c, o.Search)
	tryResultFlags(c, o)
	failOn := f.Lookup("fail-on")
	gate.Value, failOn.Value, failOn.Usage = failOn.Value, &gate, failOn.Usage+"; for suites, controller"
	cli.SearchFormatFlag(c, &format)
	a.ReportFlag(c)
	a.VerbosityFlags(f, "do not print progress or the names of written files", cli.VerboseOperator)
	return c
}

// A rankOrClass is the value of --fail-on, which also takes the class of vmreplay test.
type rankOrClass struct {
	pflag.Value
	isClass bool
}

// Set implements pflag.Value.
func (v *rankOrClass) Set(name string) error {
	v.isClass = testcmd.NamesBugs(name)
	if v.isClass {
		name = finding.ControllerBugLevel.String()
	}
	return v.Value.Set(name)
}

// rejectJournalFlags rejects the flags that do not apply to the JSON report at path.
func rejectJournalFlags(c *cobra.Command, path string, allowed ...string) error {
	for _, name := range append([]string{"operator", "out", "jobs"}, resultFlags...) {
		if c.Flags().Changed(name) && !slices.Contains(allowed, name) {
			return fmt.Errorf("--%s: expected the folders of vmreplay try --shard with this flag, found %s", name, path)
		}
	}
	return nil
}

func mergeSuites(ctx context.Context, a *cli.App, s *explore.Session, merged []*finding.Report, format string) error {
	judging, err := testcmd.JudgingOf(a, s, format)
	if err != nil {
		return err
	}
	out, err := gotest.Merge(ctx, judging, merged)
	if err != nil {
		return err
	}
	return testcmd.PublishSuites(a, s, out, format, false)
}

// holdsJournals reports whether an argument of merge comes from try.
func holdsJournals(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir() || filepath.Ext(path) == shard.Extension
}

func mergeJournals(a *cli.App, c *cobra.Command, o *pipeline.Options, paths []string, format string) error {
	files, err := shard.Find(paths)
	if err != nil {
		return err
	}
	set, err := shard.OpenSet(files)
	if err != nil {
		return err
	}
	defer set.Close()
	o.AdoptSettings(&set.SearchFlags)
	return searchOperator(a, c, o, format, func(ctx context.Context, o *pipeline.Options) (*explore.SessionResult, error) {
		return command.Merge(ctx, o, set)
	})
}

func mergeReports(a *cli.App, merged []*finding.Report, format string, gate consequence.Level) error {
	write, err := a.SearchWriter(format)
	if err != nil {
		return err
	}
	return a.ConcludeSearch(&explore.Session{FailOn: gate}, explore.Merged(merged), false, write)
}

func readReports(file string) ([]*finding.Report, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	reports, err := finding.ReadReports(text)
	if err != nil {
		return nil, fmt.Errorf("%s: expected the report that a search writes with --shard and --format json: %w", file, err)
	}
	return reports, nil
}

// mergeFiles merges the JSON reports of shards, and records those that have no verdict.
func mergeFiles(a *cli.App, files []string) ([]*finding.Report, error) {
	var all []*finding.Report
	for _, file := range files {
		reports, err := readReports(file)
		if err != nil {
			return nil, err
		}
		all = append(all, reports...)
	}
	explore.RecordShards(&a.Record, all)
	for _, e := range a.Record.Objections() {
		fmt.Fprintln(a.Err, "warning:", e.Explain())
	}
	return finding.Merge(all)
}
