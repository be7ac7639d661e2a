package shardmerge

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Options describe the command line of a shard.
type Options struct {
	// Out is the folder for the shard's file.
	Out string
	// Version is that of vmreplay, with its platform.
	Version string
	// Flags are those of vmreplay on which the verdict depends, as they were typed. So --date today is equal on all days.
	Flags []string
}

// A ShardRecorder writes the file of one shard.
type ShardRecorder struct {
	record
	out, workDir string
	job          envdigest.ShardJob
}

// Begin writes the file of an unfinished shard. It hashes the code now, because the tests or a Makefile may write Go files.
func Begin(ctx context.Context, o Options, scope packages.ShardScope, command []string, strict bool) (*ShardRecorder, error) {
	workDir, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	r := &ShardRecorder{record: record{Index: scope.Index, Count: scope.Count}, out: o.Out, workDir: workDir}
	r.identity = identity{
		Version: o.Version, Flags: r.portable(o.Flags), Command: r.portable(command), Strict: strict,
		Commit: commitOf(ctx, workDir), Sources: map[string]string{},
	}
	module := suite.ModuleOf(userfile.RealPath(workDir))
	r.CommandDigest = digestOf(r.Command)
	r.job = envdigest.ShardJob{Index: scope.Index, Count: scope.Count, Checkout: cmp.Or(module.Dir, workDir)}
	r.Sources[module.Path] = source.Digest(module.Dir)
	if r.Commit != "" {
		r.Fixtures = digestFixtures(ctx, module.Dir)
	}
	if _, err := r.write(r.out); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	return r, nil
}

// portable joins some words, without the path of the checkout.
func (r *ShardRecorder) portable(words []string) string {
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, shellword.Quote(session.WithoutFolder(word, r.workDir)))
	}
	return strings.Join(quoted, " ")
}

func commitOf(ctx context.Context, dir string) string {
	repository, err := revision.Open(ctx, dir)
	if err != nil {
		return ""
	}
	head, _ := repository.Resolve(ctx, "HEAD") // a new repository has no commit
	return head.Commit
}

// A FinishedShard is a shard whose tests and replays have ended.
type FinishedShard struct {
	Records *session.SessionRecords
	Facts   judge.RunFacts
	Verdict *verdict.Record
	// Replayed holds the folders whose saved findings have their results in Verdict.
	Replayed []string
	Headline string
	Runs     []page.Run
}

// Finish completes the shard's file, and returns its path.
func (r *ShardRecorder) Finish(s *FinishedShard) (string, error) {
	r.HasEnded = true
	r.Headline = s.Headline
	r.Facts = s.Facts
	tests := s.Verdict.Count(verdict.Test)
	r.Totals = totals{Passed: tests.Passed, Failed: tests.Failed, Forgiven: tests.Forgiven}
	for i := range s.Records.Runs {
		r.Totals.Skipped += s.Records.Runs[i].Counts.Skipped
	}
	for _, e := range s.Verdict.Objections() {
		r.Objections = append(r.Objections, objection{Kind: string(e.Kind), Group: e.Group, Name: e.Name, Result: e.Result.String(), Reason: e.Reason})
	}
	for _, run := range s.Runs {
		r.Tests = append(r.Tests, testRow{
			Package: run.Controller, Name: run.Scenario, Path: run.Path, Variant: run.Variant, Verdict: run.Verdict, Status: run.Status,
			Detail: run.Detail, VirtualSeconds: run.VirtualSeconds, Checks: run.Checks,
		})
	}
	r.addCommands(s.Records)
	r.addRuns(s.Records.Runs)
	r.addFindings(s.Records, s.Replayed)
	r.sortWork()
	path, err := r.write(r.out)
	if err != nil {
		return "", fmt.Errorf("--out: %w", err)
	}
	return path, nil
}
