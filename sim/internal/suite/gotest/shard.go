package gotest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/shardmerge"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// beginShard returns nil for a whole run.
func (o *Options) beginShard(ctx context.Context) (*shardmerge.ShardRecorder, error) {
	if !o.Shard.IsShard() {
		return nil, nil
	}
	return shardmerge.Begin(ctx, o.ShardFile, o.Shard, o.Command, o.Strict)
}

// shardName returns "" for a whole run.
func (o *Options) shardName() string {
	if !o.Shard.IsShard() {
		return ""
	}
	return fmt.Sprintf("shard %d/%d", o.Shard.Index, o.Shard.Count)
}

// shardFlags is the end of repeatFlags.
func (o *Options) shardFlags() string {
	if !o.Shard.IsShard() {
		return ""
	}
	flags := fmt.Sprintf(" --shard %d/%d --out %s", o.Shard.Index, o.Shard.Count, shellword.Quote(o.ShardFile.Out))
	for _, pattern := range o.DivideFlag {
		flags += " --divide " + shellword.Quote(pattern)
	}
	for _, pattern := range o.UndividedFlag {
		flags += " --undivided " + shellword.Quote(pattern)
	}
	return flags
}

// ownOmissions removes the folders whose saved findings another shard accounts for.
func ownOmissions(s *session.TestSession, left packages.Omissions) packages.Omissions {
	left.WithFindings = slices.DeleteFunc(slices.Clone(left.WithFindings), func(dir string) bool { return !s.ReplaysFindingsOf(dir) })
	return left
}

// replayedFolders returns the folders whose saved findings replaySavedFindings accounts for.
func replayedFolders(s *session.TestSession, left packages.Omissions) []string {
	dirs := slices.Clone(left.WithFindings)
	kept, _ := s.KeptSuites(session.Suites) // the replay reports a damaged record
	for _, built := range kept {
		dirs = append(dirs, built.Dir)
	}
	return dirs
}

// finishShard completes the shard's file. replayError is the error with which the command is going to end, or nil.
func (o *Options) finishShard(ctx context.Context, recorder *shardmerge.ShardRecorder, finished shardmerge.FinishedShard, replayError error) error {
	stored := verdict.NewRecord()
	stored.Add(finished.Verdict)
	item := verdict.Item{Kind: verdict.Requirement, Name: "the shard runs to its end"}
	switch {
	case ctx.Err() != nil || errors.Is(replayError, context.Canceled):
		stored.Set(item, verdict.Unfinished, "no verdict: interrupted")
	case replayError != nil:
		stored.Set(item, verdict.Rejected, replayError.Error())
	}
	finished.Verdict = stored
	path, err := recorder.Finish(&finished)
	if err == nil {
		console.Say(o.Stderr, fmt.Sprintf("wrote %s; vmreplay merge gives the verdict of all %d shards", path, o.Shard.Count))
	}
	return err
}
