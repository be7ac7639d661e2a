package try

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/histories"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
	"github.com/vmreplay/vmreplay/sim/internal/shard"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// Shards is the topic of the notices on sharded searches.
const Shards Topic = "shards"

// shardState is what a shard or a merge adds to a session.
type shardState struct {
	// memory is nil until the session is known to search the same operator as the journals.
	memory *memory
	// merged is nil in a shard, and division in a merge.
	merged   *shard.Set
	division *division
}

// memory returns the recorded results, or nil if the search is not sharded.
func (s *session) memory() *memory {
	if s.shards == nil {
		return nil
	}
	return s.shards.memory
}

// isShard reports whether the session runs only a part of the search.
func (s *session) isShard() bool { return s.shards != nil && s.shards.division != nil }

// RunShard runs the index-th of count parts of a search, and records the results in a journal in Search.Out. It
// continues a journal that is there. finished is false if ctx ends first. Only Merge reports findings.
func RunShard(ctx context.Context, o *Options, index, count int) (finished bool, _ error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	header := &shard.Header{Index: index, Count: count, Settings: o.settings()}
	own, searcher := *o, *o.Search
	searcher.Out, searcher.Resume = "", false
	own.Search, own.shards = &searcher, &shardState{division: &division{index: index, count: count, turns: map[string]int{}, leads: map[string]bool{}}}
	own.OnFinding, own.intercept = func(string) {}, func(*search.Finding, []byte) bool { return true }
	s, err := openBest(ctx, &own, "")
	if err != nil {
		return false, err
	}
	defer s.close()
	if header.Subject, err = s.subject(); s.interrupted() { // the signal may have killed a build too
		return false, nil
	} else if err != nil {
		return false, err
	}
	journal, err := shard.Open(o.Search.Out, header)
	if err != nil {
		return false, err
	}
	if !journal.Finished() {
		err = s.runShard(journal, stop)
	}
	if finished = err == nil && !s.interrupted(); s.interrupted() {
		err = nil
	}
	if err := errors.Join(err, journal.Close(finished)); err != nil || !finished {
		return false, err
	}
	s.notifyf(Done, "shard %d/%d is complete in %s", index, count, journal.Path())
	s.notifyf(Next, "when all shards are, vmreplay merge %s reports the findings", report.Quote(o.Search.Out))
	return true, nil
}

// runShard runs the session's part of the search. It calls stop if the journal cannot be written.
func (s *session) runShard(journal *shard.Journal, stop func()) error {
	ctx, d := s.ctx, s.shards.division
	s.useMemory(&memory{get: journal.Get, put: func(key shard.Key, value []byte) {
		if ctx.Err() == nil && journal.Put(key, value) != nil { // a signal may have disturbed the run
			stop()
		}
	}})
	s.searcher.Divide, s.history.campaign.Shard = d.divide, histories.Shard{Index: d.index, Count: d.count, Common: commonHistories}
	err := s.runGenerated(0)
	if err == nil {
		err = s.runProject()
	}
	s.ahead.stop() // those runs write to the journal
	s.reportMemory("the journal")
	return errors.Join(err, s.searcher.Close(true))
}

func (s *session) useMemory(m *memory) { s.shards.memory, s.searcher.Recall = m, s.recallOutcomes }

func (s *session) reportMemory(journals string) {
	if m := s.memory(); m != nil {
		s.notifyf(Shards, "%s taken from %s, %d made here", finding.Plural(int(m.recalled.Load()), "run"), journals, m.made.Load())
	}
}

// Merge is Run with the results that shards have recorded. AdoptSettings has prepared o.
func Merge(ctx context.Context, o *Options, shards *shard.Set) (*explore.Result, error) {
	o.shards = &shardState{merged: shards}
	return Run(ctx, o)
}

// useShards lets the session of a merge use the journals, if they are about its operator.
func (s *session) useShards() error {
	if s.shards == nil {
		return nil
	}
	own, err := s.subject()
	if s.interrupted() {
		return nil
	} else if err != nil {
		return err
	}
	recorded := &s.shards.merged.Subject
	if recorded.Version != own.Version {
		err = s.repeatShards(&own, recorded)
	} else if err = own.Accepts(recorded); err == nil {
		s.useMemory(&memory{get: s.shards.merged.Get})
	}
	if err != nil {
		return fmt.Errorf("the shards belong to another search than one of %s with this vmreplay: %w; pass their checkout or bundle with --operator", s.operator.Dir, err)
	}
	return nil
}

// repeatShards checks that the shards of an earlier version are about the session's operator. The merge takes their
// settings but none of their results, because this version may simulate the same run differently.
func (s *session) repeatShards(own, recorded *shard.Subject) error {
	own.Code = ""
	if b := bundle.Containing(s.operator.Dir); b != nil && b.Version == recorded.Version {
		program, err := b.Program(filepath.Join(s.operator.Dir, s.operator.Programs[0].Dir))
		if err != nil {
			return err
		}
		own.Code = abbreviate(program.Fingerprint)
	}
	compared, err := own.AcceptsEarlier(recorded)
	if err != nil {
		return err
	}
	s.notifyf(Shards, "repeating all runs here, with the settings of the shards: results that vmreplay %s recorded may not hold for this version", recorded.Version)
	if len(compared) == 0 {
		s.notifyf(Warning, "cannot check that the shards have searched %s, because there is no commit to compare: the findings are those of the code in that folder", s.operator.Dir)
	} else {
		s.notifyf(Shards, "they and this operator have %s", strings.Join(compared, ", and "))
	}
	return nil
}

// settings returns the options that decide which runs a search makes.
func (o *Options) settings() shard.Settings {
	return shard.Settings{
		Seed: max(o.Search.Seed, 1), Budget: o.Search.Options.Budget, Histories: o.Search.Histories,
		Choice: o.choice(), UnusedPermissions: o.UnusedPermissions,
	}
}

// AdoptSettings gives o the settings of a sharded search.
func (o *Options) AdoptSettings(s *shard.Settings) {
	o.Search.Seed, o.Search.Options.Budget, o.Search.Histories, o.UnusedPermissions = s.Seed, s.Budget, s.Histories, s.UnusedPermissions
	o.adoptChoice(&s.Choice)
}

// subject identifies the session's operator and vmreplay.
func (s *session) subject() (id shard.Subject, err error) {
	id.Platform, id.Commit = bundle.Platform, s.commit()
	if id.Version, err = bundle.Version(); err != nil {
		return id, err
	}
	program, err := s.openProgram(s.treeName())
	if err != nil {
		return id, err
	}
	defer program.Close()
	code, err := program.Fingerprint()
	if err != nil {
		return id, err
	}
	id.Code = abbreviate(code)
	if id.Source, err = s.hashOfSource(); err != nil {
		return id, err
	}
	id.Inputs, err = s.hashOfInputs()
	return id, err
}

func abbreviate(fingerprint string) string { return fmt.Sprintf("%.16s", fingerprint) }

// hashOfSource returns a hash of the Go files of the operator's own module. Journals hold it for later versions of
// vmreplay, so the way in which it is computed must not change.
func (s *session) hashOfSource() (string, error) {
	source := s.sourceTree()
	files, err := source.SourceFiles()
	if err != nil {
		return "", err
	}
	slices.SortFunc(files, func(a, b tree.SourceFile) int { return strings.Compare(a.Name, b.Name) })
	var inputs [][]byte
	for _, f := range files {
		text, err := os.ReadFile(f.Path)
		if err != nil {
			return "", err
		}
		inputs = append(inputs, []byte(f.Name), text)
	}
	key := shard.KeyOf(inputs...)
	return fmt.Sprintf("%x", key[:8]), nil
}

// commit returns the commit of the operator's checkout or bundle, or "".
func (s *session) commit() string {
	if b := bundle.Containing(s.operator.Dir); b != nil {
		return b.Commit
	}
	repository, err := revision.Open(s.ctx, s.operator.Dir)
	if err != nil {
		return ""
	}
	head, _ := repository.Resolve(s.ctx, "HEAD") // a new repository has no commit
	return head.Commit
}

// hashOfInputs returns a hash of what discovery has found, and of the project file.
func (s *session) hashOfInputs() (string, error) {
	generated, err := s.keyOfInputs()
	if err != nil {
		return "", err
	}
	inputs := [][]byte{generated[:]}
	for _, sample := range s.operator.Samples {
		text, err := json.Marshal([]any{sample.Object.Object, sample.Previous, contents(sample.Related)})
		if err != nil {
			return "", err
		}
		inputs = append(inputs, text)
	}
	if s.project.Path != "" {
		text, err := os.ReadFile(s.project.Path)
		if err != nil {
			return "", err
		}
		inputs = append(inputs, text)
	}
	key := shard.KeyOf(inputs...)
	return fmt.Sprintf("%x", key[:8]), nil
}
