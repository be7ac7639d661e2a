// Package reproduce wires up "vmreplay reproduce": the pipeline of try, with the Guided strategy.
package reproduce

import (
	"context"
	"errors"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/strategy"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/summary"
	"github.com/vmreplay/vmreplay/sim/internal/explore/reproduce"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// Reproduce searches the operator's histories and schedules for a run that fails as a report says. from is the
// report's file.
func Reproduce(ctx context.Context, o *pipeline.Options, request *reproduce.LogQuery, from string) (*ReproduceResult, error) {
	for _, manifest := range request.Manifests() {
		o.Choice.Reported = append(o.Choice.Reported, discover.RepositoryObject{Unstructured: manifest, From: from})
	}
	p, err := pipeline.Open(ctx, o, pipeline.Role{})
	if err != nil {
		return nil, err
	}
	guide, err := strategy.NewGuide(p, request)
	if err != nil {
		p.Close()
		return nil, err
	}
	p.Follow(guide.Target())
	if p, err = p.WithBestInstallation(p.Clock.Limit); err != nil {
		return nil, err
	}
	defer p.Close()
	guided := strategy.NewGuided(p, guide)
	cut, err := p.Do(p.Clock.CreationEnd(p.Clock.Limit), guided.Prepare)
	if !cut && err == nil {
		_, err = p.Do(p.Clock.Limit, guided.Search)
	}
	if err != nil && ctx.Err() == nil {
		return nil, errors.Join(err, p.CloseJournals(false))
	}
	sum := summary.Conclude(p)
	reports := sum.Result()
	reports.Reports = slices.DeleteFunc(reports.Reports, func(r *findings.Report) bool { return len(r.Findings)+len(r.NoVerdict) == 0 })
	reports.Unsaved = errors.Join(reports.Unsaved, p.CloseJournals(true))
	result := conclude(ctx, guide.Search, reports, p.Clock.Expired, p.Guesses.Sections()...)
	sum.SuggestKeeping(reports)
	return result, nil
}
