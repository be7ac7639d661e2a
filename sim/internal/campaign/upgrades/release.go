package upgrades

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/store/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
)

// Source returns the revision to upgrade from. If there is none, the repository is nil, and a notice says why.
func Source(p *pipeline.Pipeline) (*revision.Repository, revision.Revision, error) {
	from := p.Options.Upgrade.From
	if from == pipeline.NoUpgrade {
		return nil, revision.Revision{}, nil
	}
	if b := bundle.Containing(p.Subject.Operator.Dir); b != nil {
		if b.Release == nil && from == "" {
			p.Log.Notify(notice.Upgrades, "not tested: the bundle has no release")
		}
		return bundledRelease(p, b)
	}
	if from == "" {
		repository, release, none := revision.LastRelease(p.Scope.Context(), p.Subject.Operator.ProgramDir())
		if none != nil && !p.Scope.Interrupted() {
			p.Log.Notifyf(notice.Upgrades, "not tested without --upgrade-from: %v", none)
		}
		return repository, release, nil
	}
	repository, err := revision.Open(p.Scope.Context(), p.Subject.Operator.Dir)
	var rev revision.Revision
	if err == nil {
		rev, err = repository.Resolve(p.Scope.Context(), from)
	}
	if err != nil {
		return nil, rev, fmt.Errorf("--upgrade-from: %w", err)
	}
	return repository, rev, nil
}

// bundledRelease is Source for an operator in a bundle.
func bundledRelease(p *pipeline.Pipeline, b *bundle.Bundle) (*revision.Repository, revision.Revision, error) {
	r := b.Release
	if from := p.Options.Upgrade.From; from != "" && (r == nil || from != r.Name) {
		return nil, revision.Revision{}, fmt.Errorf("--upgrade-from: expected the revision that the bundle has, found %s: pass it to vmreplay bundle", from)
	}
	switch {
	case r == nil:
		return nil, revision.Revision{}, nil
	case r.Problem != "":
		p.Triage.Findings.Blocked = true
		p.Log.Notifyf(notice.Skipped, "the upgrade: %s", r.Problem)
		return nil, revision.Revision{}, nil
	}
	return revision.Exported(r.Of, r.Dir), r.Revision, nil
}

// FromRelease tests the upgrade from a release. A release that does not run is skipped: nobody can change it.
func FromRelease(p *pipeline.Pipeline, repository *revision.Repository, release revision.Revision) {
	if repository == nil {
		return
	}
	// The release would take as long to choose its samples as the search has taken.
	c := p.Clock
	if p.Scope.Interrupted() || c.Limit > 0 && c.Preparation <= c.Limit/campaign.UpgradeShare && c.Elapsed()+c.Preparation > c.Limit {
		p.Log.Notifyf(notice.Upgrades, "not tested from %s: the search ended before it", release)
		return
	}
	if c.Limit > 0 && c.Preparation > c.Limit/campaign.UpgradeShare {
		p.Log.Notifyf(notice.Upgrades, "not tested from %s: it would take more than its quarter of --for", release)
		return
	}
	p.Log.Notifyf(notice.Searching, "the upgrade from %s; --upgrade-from=%s skips it", release, pipeline.NoUpgrade)
	takeovers, cut, err := takeOverFrom(p, repository, release)
	switch {
	case p.Scope.Interrupted():
		p.Log.Notifyf(notice.Upgrades, "not tested from %s: the search ended before it", release)
	case cut:
		p.Log.Notifyf(notice.Upgrades, "from %s: %s, until its quarter of --for was spent", release, finding.Plural(takeovers, "takeover"))
	case err != nil:
		p.Triage.Findings.Blocked = true
		p.Log.Notifyf(notice.Skipped, "the upgrade: %v", err)
	default:
		p.Log.Notifyf(notice.Upgrades, "from %s: %s", release, finding.Plural(takeovers, "takeover"))
	}
}

// takeOverFrom lets the pipeline's operator take over from a release. cut reports that the time limit ended the test.
func takeOverFrom(p *pipeline.Pipeline, repository *revision.Repository, release revision.Revision) (takeovers int, cut bool, _ error) {
	c := p.Clock
	end := min(c.Elapsed()+c.Limit/campaign.UpgradeShare, c.Limit)
	b, err := OpenBase(p, repository, release)
	if err != nil {
		return 0, false, err
	}
	defer b.Close()
	if err := b.ChooseInstallation(end); err != nil {
		return 0, false, err
	}
	cut = c.Until(end, func() {
		if err = b.prepare(); err == nil {
			takeovers = FindHazards(p, b, nil)
		}
	}, p.Scope, b.Scope)
	return takeovers, cut, err
}
