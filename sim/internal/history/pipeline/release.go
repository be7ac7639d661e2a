package pipeline

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// FindRelease returns the revision to upgrade from. If there is none, the repository is nil, and a notice says why.
func FindRelease(p *Pipeline) (*revision.Repository, revision.Revision, error) {
	from := p.Options.Upgrade.From
	if from == NoUpgrade {
		return nil, revision.Revision{}, nil
	}
	if b := bundle.Containing(p.Subject.Operator.Dir); b != nil {
		if b.Release == nil && from == "" {
			p.Log.Notify(render.Upgrades, "not tested: the bundle has no release")
		}
		return bundledRelease(p, b)
	}
	if from == "" {
		repository, release, none := revision.LastRelease(p.Scope.Context(), p.Subject.Operator.ProgramDir())
		if none != nil && !p.Scope.Interrupted() {
			p.Log.Notifyf(render.Upgrades, "not tested without --upgrade-from: %v", none)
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

// bundledRelease is FindRelease for an operator in a bundle.
func bundledRelease(p *Pipeline, b *bundle.Bundle) (*revision.Repository, revision.Revision, error) {
	r := b.Release
	if from := p.Options.Upgrade.From; from != "" && (r == nil || from != r.Name) {
		return nil, revision.Revision{}, fmt.Errorf("--upgrade-from: expected the revision that the bundle has, found %s: pass it to vmreplay bundle", from)
	}
	switch {
	case r == nil:
		return nil, revision.Revision{}, nil
	case r.Problem != "":
		p.Triage.Findings.Blocked = true
		p.Log.Notifyf(render.Skipped, "the upgrade: %s", r.Problem)
		return nil, revision.Revision{}, nil
	}
	return revision.Exported(r.Of, r.Dir), r.Revision, nil
}

// A ReleaseTest is the test of the upgrade from a release. A release that does not run is skipped: nobody can change it.
type ReleaseTest struct {
	*Base
	head      *Pipeline
	takeovers int
	// finished reports that all takeovers have run, and err says why none can.
	finished bool
	err      error
}

// OpenRelease builds a release and chooses its installation. If the upgrade is not going to be tested, OpenRelease says
// why and returns nil. Otherwise the caller must call Conclude.
func OpenRelease(p *Pipeline, repository *revision.Repository, release revision.Revision) *ReleaseTest {
	if repository == nil {
		return nil
	}
	// The release would take as long to choose its samples as the search has taken.
	c := p.Clock
	if p.Scope.Interrupted() || c.Limit > 0 && c.Preparation <= c.Limit/campaign.UpgradeShare && c.Elapsed()+c.Preparation > c.Limit {
		p.Log.Notifyf(render.Upgrades, "not tested from %s: the search ended before it", release)
		return nil
	}
	if c.Limit > 0 && c.Preparation > c.Limit/campaign.UpgradeShare {
		p.Log.Notifyf(render.Upgrades, "not tested from %s: it would take more than its quarter of --for", release)
		return nil
	}
	p.Log.Notifyf(render.Searching, "the upgrade from %s; --upgrade-from=%s skips it", release, NoUpgrade)
	b, err := OpenBase(p, repository, release)
	if err == nil {
		if err = b.ChooseInstallation(min(c.Elapsed()+c.Limit/campaign.UpgradeShare, c.Limit)); err == nil {
			return &ReleaseTest{Base: b, head: p}
		}
		b.Close()
	}
	reportFailure(p, release, err)
	return nil
}

func reportFailure(p *Pipeline, release revision.Revision, err error) {
	if p.Scope.Interrupted() {
		p.Log.Notifyf(render.Upgrades, "not tested from %s: the search ended before it", release)
		return
	}
	p.Triage.Findings.Blocked = true
	p.Log.Notifyf(render.Skipped, "the upgrade: %v", err)
}

// Test is the task that prepares the release, and lets the working tree's operator take over from it.
func (r *ReleaseTest) Test(t *loop.T) {
	t.Reorder(loop.Order{Class: loop.Upgrades})
	if err := r.prepare(t); err == nil {
		r.takeovers = FindHazards(t, r.head, r.Base, nil)
	} else if !t.Stopped() {
		r.err = err
	}
	r.finished = !t.Stopped()
}

// Conclude says what has been tested, and closes the release.
func (r *ReleaseTest) Conclude() {
	defer r.Close()
	r.head.takeovers = r.takeovers
	switch log, release := r.head.Log, r.Copy.Revision; {
	case r.err != nil:
		reportFailure(r.head, release, r.err)
	case r.finished:
		log.Notifyf(render.Upgrades, "from %s: %s", release, render.Plural(r.takeovers, "takeover"))
	case r.takeovers > 0:
		log.Notifyf(render.Upgrades, "from %s: %s, until the search ended", release, render.Plural(r.takeovers, "takeover"))
	default:
		log.Notifyf(render.Upgrades, "not tested from %s: the search ended before it", release)
	}
}
