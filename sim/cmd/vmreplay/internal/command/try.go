package command

import (
	"context"
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
)

// Try searches the operator until ctx ends. What was found until then is returned. If an error follows a
// question, the result has only the questions.
func Try(ctx context.Context, o *pipeline.Options) (*explore.SessionResult, error) {
	return Merge(ctx, o, nil)
}

// Merge is Try with the results that shards have recorded, if there are any. The caller has given o their settings.
func Merge(ctx context.Context, o *pipeline.Options, shards *shard.ShardJournals) (*explore.SessionResult, error) {
	if err := o.Cover.Check(); err != nil {
		return nil, err
	}
	p, err := pipeline.OpenBest(ctx, o, pipeline.Role{})
	if err != nil {
		return nil, err
	}
	defer p.Close()
	if err := errors.Join(p.Stubs.CheckFile(), useShards(p, shards)); err != nil {
		return nil, err
	}
	if len(p.Subject.Project.Real) > 0 {
		p.Log.Notifyf(render.Warning, "try runs the fakes, and not the real neighbours of %s: vmreplay run --for searches the scenarios with those", p.Subject.Project.Path)
	}
	repository, release, err := pipeline.FindRelease(p)
	if err != nil {
		return nil, err
	}
	err = searchAndUpgrade(p, repository, release)
	if err == nil {
		err = p.RunProjectFiles()
	}
	if err != nil && ctx.Err() == nil { // a signal may have killed a build, which is not an error
		p.Usage.Report()
		return pipeline.Conclude(p).Blocked(), errors.Join(err, p.CloseJournals(false))
	}
	_, _ = p.Do(p.Clock.Limit, p.Coverage.Explain) // the task reports no error
	sum := pipeline.Conclude(p)
	result := sum.Result()
	sum.AddCoverage(result)
	result.Unsaved = errors.Join(result.Unsaved, p.CloseJournals(ctx.Err() == nil || o.Search.Out == ""))
	if o.Write {
		result.Unsaved = errors.Join(result.Unsaved, p.Chooser.Store(false))
	}
	reportMemory(p, "the shards")
	p.Histories.Report()
	sum.ReportWaivers()
	p.Permissions.ReportUnused()
	p.Usage.Report()
	sum.Summarize(result)
	pipeline.RecordDemands(p, result)
	return result, nil
}

// searchAndUpgrade runs the generated scenarios and the upgrade test. Building the release takes minutes, so the test
// comes last. With a time limit the search may never finish, and the test has its share of the search instead.
func searchAndUpgrade(p *pipeline.Pipeline, repository *revision.Repository, from revision.Revision) error {
	limit := p.Clock.Limit
	end := limit - limit/campaign.SummaryShare
	if p.Subject.HasProjectFiles() {
		end -= limit / campaign.ProjectShare
	}
	created, err := p.CreateSamples(end)
	if err != nil {
		return err
	}
	search := pipeline.Search(p, created)
	if limit == 0 {
		if err := p.DoAll(search); err != nil {
			return err
		}
		search = func(*loop.T) {}
	}
	release := pipeline.OpenRelease(p, repository, from)
	if release == nil {
		_, err = p.Do(end, search)
		return err
	}
	defer release.Conclude()
	_, err = p.Do(end, func(t *loop.T) { t.All(search, release.Test) }, release.Pipeline)
	return err
}
