package command

import (
	"context"
	"errors"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
)

// Reproduce searches the operator's histories and schedules for a run that fails as a report says. from is the
// report's file.
func Reproduce(ctx context.Context, o *pipeline.Options, request *directed.LogQuery, from string) (*ReproduceResult, error) {
	for _, manifest := range request.Manifests() {
		o.Choice.Reported = append(o.Choice.Reported, objects.RepositoryObject{Unstructured: manifest, From: from})
	}
	p, err := pipeline.Open(ctx, o, pipeline.Role{})
	if err != nil {
		return nil, err
	}
	return reproduceIn(ctx, p, request)
}

// reproduceIn is Reproduce for an open pipeline, which it closes.
func reproduceIn(ctx context.Context, p *pipeline.Pipeline, request *directed.LogQuery) (*ReproduceResult, error) {
	guide, err := pipeline.NewGuide(p, request)
	if err != nil {
		p.Close()
		return nil, err
	}
	p.Follow(guide.Target())
	if p, err = p.WithBestInstallation(p.Clock.Limit); err != nil {
		return nil, err
	}
	defer p.Close()
	guided := pipeline.NewGuidedStrategy(p, guide)
	cut, err := p.Do(p.Clock.CreationEnd(p.Clock.Limit), guided.Prepare)
	if !cut && err == nil {
		_, err = p.Do(p.Clock.Limit, guided.Search)
	}
	if err != nil && ctx.Err() == nil {
		return nil, errors.Join(err, p.CloseJournals(false))
	}
	sum := pipeline.Conclude(p)
	reports := sum.Result()
	reports.Reports = slices.DeleteFunc(reports.Reports, func(r *finding.Report) bool { return len(r.Findings)+len(r.NoVerdict) == 0 })
	reports.Unsaved = errors.Join(reports.Unsaved, p.CloseJournals(true))
	result := concludeReproduction(ctx, guide.Search, reports, p.Clock.Expired, p.Guesses.Sections()...)
	sum.SuggestKeeping(reports)
	return result, nil
}
