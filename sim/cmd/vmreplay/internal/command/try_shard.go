package command

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// TryShard runs the index-th of count parts of a search, and records the results in a journal in Search.Out. It
// continues a journal that is there. finished is false if ctx ends first. Only Merge reports findings.
func TryShard(ctx context.Context, o *pipeline.Options, index, count int) (finished bool, _ error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	header := &shard.Header{Index: index, Count: count, SearchFlags: o.Settings()}
	own, settings := *o, *o.Search
	settings.Out, settings.Resume = "", false
	own.Search, own.OnFinding = &settings, nil
	p, err := pipeline.OpenBest(ctx, &own, pipeline.Role{Quiet: true})
	if err != nil {
		return false, err
	}
	defer p.Close()
	header.Identity, err = p.Scratch.Identity()
	if p.Scope.Interrupted() { // the signal may have killed a build too
		return false, nil
	} else if err != nil {
		return false, err
	}
	journal, err := shard.Open(o.Search.Out, header)
	if err != nil {
		return false, err
	}
	if !journal.Finished() {
		err = searchPart(p, shardRecorder{ctx, journal, stop}, header)
	}
	finished = err == nil && !p.Scope.Interrupted()
	if p.Scope.Interrupted() {
		err = nil
	}
	if err := errors.Join(err, journal.Close(finished)); err != nil || !finished {
		return false, err
	}
	p.Log.Notifyf(render.Done, "shard %d/%d is complete in %s", index, count, journal.Path())
	p.Log.Notifyf(render.Next, "when all shards are, vmreplay merge %s reports the findings", shellword.Quote(o.Search.Out))
	return true, nil
}

// A shardRecorder writes the results of a shard to its journal. It calls stop if the journal cannot be written.
type shardRecorder struct {
	ctx     context.Context
	journal *shard.ShardJournal
	stop    func()
}

func (r shardRecorder) Put(key shard.RunKey, value []byte) {
	if r.ctx.Err() != nil { // a signal may have disturbed the run
		return
	}
	if r.journal.Put(key, value) != nil {
		r.stop()
	}
}

// searchPart runs the part of the search that the header names.
func searchPart(p *pipeline.Pipeline, r shardRecorder, h *shard.Header) error {
	p.Runner.Memory = &setup.Memory{Records: r.journal, Recorder: r}
	p.Searcher.Division = campaign.NewDivision(h.Index, h.Count)
	p.Histories.Campaign.Shard = generate.Shard{Index: h.Index, Count: h.Count, Common: campaign.CommonHistories}
	err := pipeline.CreateAndSearch(p, 0)
	if err == nil {
		err = p.RunProjectFiles()
	}
	reportMemory(p, "the journal")
	return errors.Join(err, p.CloseJournals(true))
}

func reportMemory(p *pipeline.Pipeline, journals string) {
	if m := p.Runner.Memory; m != nil {
		recalled, made := m.Counts()
		p.Log.Notifyf(render.Shards, "%s taken from %s, %d made here", render.Plural(recalled, "run"), journals, made)
	}
}

// useShards lets a merge use the journals, if they are about its operator.
func useShards(p *pipeline.Pipeline, shards *shard.ShardJournals) error {
	if shards == nil {
		return nil
	}
	own, err := p.Scratch.Identity()
	if p.Scope.Interrupted() {
		return nil
	} else if err != nil {
		return err
	}
	recorded := &shards.Identity
	if recorded.Version != own.Version {
		err = repeatShards(p, &own, recorded)
	} else if err = own.Accepts(recorded); err == nil {
		p.Runner.Memory = &setup.Memory{Records: shards}
	}
	if err != nil {
		return fmt.Errorf("the shards belong to another search than one of %s with this vmreplay: %w; pass their checkout or bundle with --operator", p.Subject.Operator.Dir, err)
	}
	return nil
}

// repeatShards checks that the shards of an earlier version are about the pipeline's operator. The merge takes their
// settings but none of their results, because this version may simulate the same run differently.
func repeatShards(p *pipeline.Pipeline, own, recorded *shard.Identity) error {
	own.Code = ""
	if b := bundle.Containing(p.Subject.Operator.Dir); b != nil && b.Version == recorded.Version {
		program, err := b.Program(filepath.Join(p.Subject.Operator.Dir, p.Subject.Operator.Programs[0].Dir))
		if err != nil {
			return err
		}
		own.Code = setup.Abbreviate(program.Fingerprint)
	}
	compared, err := own.AcceptsEarlier(recorded)
	if err != nil {
		return err
	}
	p.Log.Notifyf(render.Shards, "repeating all runs here, with the settings of the shards: results that vmreplay %s recorded may not hold for this version", recorded.Version)
	if len(compared) == 0 {
		p.Log.Notifyf(render.Warning, "cannot check that the shards have searched %s, because there is no commit to compare: the findings are those of the code in that folder", p.Subject.Operator.Dir)
	} else {
		p.Log.Notifyf(render.Shards, "they and this operator have %s", strings.Join(compared, ", and "))
	}
	return nil
}
