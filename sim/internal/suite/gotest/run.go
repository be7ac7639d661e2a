package gotest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/shardmerge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Options describe one vmreplay test.
type Options struct {
	launch.Options
	findings.Judging
	// FakesFlag is the value of --fakes, for the line that says how to repeat the run.
	FakesFlag []string
	// Base is the value of --base.
	Base string
	// ShardFile and the values of --divide and --undivided matter only to a shard.
	ShardFile                 shardmerge.Options
	DivideFlag, UndividedFlag []string
}

// Run runs the tests, prints the summary and replays the saved findings. It returns the verdict, and the runs for o.Files.
// An error of the replay comes with both, so that the results of the tests are not lost.
func Run(ctx context.Context, o Options) (record *verdict.Record, reported []page.Run, err error) {
	o.ReplaysSaved = true
	recorder, err := o.beginShard(ctx)
	if err != nil {
		return nil, nil, err
	}
	isShard := recorder != nil
	o.WritesReports = len(o.Files) > 0 || isShard
	o.CachesResults = !o.Files.NeedsRecords() // a timeline needs the binary
	s, exitCode, release, err := launch.RunTests(ctx, &o.Options)
	if err != nil {
		return nil, nil, err
	}
	defer release()
	records := s.Records()
	o.Start = records.LatestStart(o.Start) // for repeatFlags
	interrupted := ctx.Err() != nil
	command := judge.FinishedCommand{
		Records: records, ExitCode: exitCode, Interrupted: interrupted, Strict: o.Strict, FlagAdvice: packages.AdviseOnFlags(o.Args, o.OwnFlags),
		IsGoTest: len(o.Command) > 1 && o.Command[0] == "go" && o.Command[1] == "test", IsShard: isShard,
	}
	record = judge.Plain(command)
	text := summary.PlainSummary{
		Records: summary.SortRuns(records), Verdict: record, WorkDir: s.WorkDir, Args: o.Args, RepeatFlags: o.repeatFlags(),
		IsWrapped: o.Command != nil, Simulate: o.Simulate, Interrupted: interrupted, Width: o.Layout.Width, Shard: o.shardName(),
	}
	text.Print(o.Stderr)
	if len(records.Runs) > 0 {
		if err := text.TracedCommand(true).Remember(); err != nil {
			console.Say(o.Stderr, "show and debug will not know this trace: "+err.Error())
		}
	}
	total := records.Total()
	runsNothing := total.RunsNothing && len(records.Runs) == 0 && len(total.Omissions.BuiltForReplays) == 0
	mayHaveRun := !runsNothing || isShard // the other shards may have all tests
	var replayed []string
	if record.Result().HasRun() && mayHaveRun {
		left := ownOmissions(s, total.Omissions)
		err = replaySavedFindings(ctx, &o, s, left, record)
		replayed = replayedFolders(s, left)
	}
	if o.WritesReports {
		reported = text.TracedCommand(false).Runs(ctx, o.Runner, o.Files.NeedsRecords())
	}
	if isShard {
		finished := shardmerge.FinishedShard{Records: records, Facts: command.Facts(), Verdict: record, Replayed: replayed, Headline: text.Headline(), Runs: reported}
		err = errors.Join(err, o.finishShard(ctx, recorder, finished, err))
	}
	return record, reported, err
}

// replaySavedFindings prints the replays that follow the tests, and adds their results to the verdict.
func replaySavedFindings(ctx context.Context, o *Options, s *session.TestSession, left packages.Omissions, record *verdict.Record) error {
	j := o.Judging
	j.Files = nil // the report files list the objections of the verdict
	out, err := findings.ReplayAfterTests(ctx, &j, s, left)
	if err != nil || out == nil {
		return err
	}
	record.Add(out.Verdict)
	_, err = io.WriteString(o.Stderr, summary.OfSearch(out).Text())
	return err
}

// Forward runs a go command that can start no test, such as go env, and returns its exit code. See launch.IsOtherGoCommand.
func Forward(ctx context.Context, o Options) (int, error) {
	_, exitCode, release, err := launch.RunTests(ctx, &o.Options)
	if err != nil {
		return 0, err
	}
	release()
	return exitCode, ctx.Err()
}

// repeatFlags returns the flags of vmreplay on which a run depends.
func (o *Options) repeatFlags() string {
	flags := fmt.Sprintf("--seed %d --date %s", o.Seed, strings.TrimSuffix(o.Start.Format(time.RFC3339), "T00:00:00Z"))
	if o.Simulate {
		flags += " --simulate"
	}
	if o.KubernetesFlag != "" {
		flags += " --kubernetes " + o.KubernetesFlag
	}
	if len(o.FakesFlag) > 0 {
		flags += " --fakes " + strings.Join(o.FakesFlag, ",")
	}
	return flags + o.shardFlags()
}
