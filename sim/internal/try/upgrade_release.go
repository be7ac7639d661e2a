package try

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
)

// Upgrades is the topic of the notices on upgrades.
const Upgrades Topic = "upgrade"

// NoUpgrade is the value of UpgradeOptions.From that tests no upgrade.
const NoUpgrade = "none"

// UpgradeOptions say which upgrades are tested.
type UpgradeOptions struct {
	// From is the git revision that the operator takes over from, or NoUpgrade. For Run, "" means the last
	// release if there is one, and for Diff the merge base with the default branch.
	From string
	// Rollback also lets that revision take over again.
	Rollback bool
}

// upgradeSource returns the revision to upgrade from. If there is none, the repository is nil, and a notice says why.
func (s *session) upgradeSource() (*revision.Repository, revision.Revision, error) {
	from := s.Upgrade.From
	if from == NoUpgrade {
		return nil, revision.Revision{}, nil
	}
	if b := bundle.Containing(s.operator.Dir); b != nil {
		if b.Release == nil && from == "" {
			s.notify(Upgrades, "not tested: the bundle has no release")
		}
		return s.bundledRelease(b)
	}
	if from == "" {
		repository, release, none := revision.LastRelease(s.ctx, s.operator.ProgramDir())
		if none != nil && !s.interrupted() {
			s.notifyf(Upgrades, "not tested without --upgrade-from: %v", none)
		}
		return repository, release, nil
	}
	repository, err := revision.Open(s.ctx, s.operator.Dir)
	var rev revision.Revision
	if err == nil {
		rev, err = repository.Resolve(s.ctx, from)
	}
	if err != nil {
		return nil, rev, fmt.Errorf("--upgrade-from: %w", err)
	}
	return repository, rev, nil
}

// upgradeFrom tests the upgrade from a release. A release that does not run is skipped: nobody can change it.
func (s *session) upgradeFrom(repository *revision.Repository, release revision.Revision) {
	if repository == nil {
		return
	}
	if s.interrupted() {
		s.notifyf(Upgrades, "not tested from %s: the search ended before it", release)
		return
	}
	// With a time limit, the session has so far only chosen its samples. The release would take as long for its own.
	if c := s.clock; c.limit > 0 && c.elapsed() > c.limit/upgradeShare {
		s.notifyf(Upgrades, "not tested from %s: it would take more than its quarter of --for", release)
		return
	}
	s.notifyf(Searching, "the upgrade from %s; --upgrade-from=%s skips it", release, NoUpgrade)
	takeovers, cut, err := s.testRelease(repository, release)
	switch {
	case s.interrupted():
		s.notifyf(Upgrades, "not tested from %s: the search ended before it", release)
	case cut:
		s.notifyf(Upgrades, "from %s: %s, until its quarter of --for was spent", release, finding.Plural(takeovers, "takeover"))
	case err != nil:
		s.findings.blocked = true
		s.notifyf(Skipped, "the upgrade: %v", err)
	default:
		s.notifyf(Upgrades, "from %s: %s", release, finding.Plural(takeovers, "takeover"))
	}
}

// testRelease lets the session's operator take over from a release. cut reports that the time limit ended the test.
func (s *session) testRelease(repository *revision.Repository, release revision.Revision) (takeovers int, cut bool, _ error) {
	c := s.clock
	end := c.elapsed() + c.limit/upgradeShare
	b, err := s.openBase(repository, release)
	if err != nil {
		return 0, false, err
	}
	defer b.close()
	if err := b.chooseInstallation(end); err != nil {
		return 0, false, err
	}
	cut = c.until(end, func() {
		if err = b.prepare(); err == nil {
			takeovers = s.testUpgrades(b, nil)
		}
	}, s, b.session)
	return takeovers, cut, err
}
