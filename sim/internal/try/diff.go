package try

import (
	"context"
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
	"github.com/vmreplay/vmreplay/sim/search"
)

// DiffBudget is the default number of schedules per scenario of Diff.
const DiffBudget = quickBudget

// Base is the topic of the notice that names the base.
const Base Topic = "base"

// A DiffResult is what a change does. Its findings are the new ones and the hazards of the upgrade.
type DiffResult struct {
	*explore.Result
	behaviour.Comparison
	// NeverRan are the changed lines that no run executed.
	NeverRan []Lines
}

// Lines are the lines First to Last of a file, whose path is absolute or relative to the working directory.
type Lines struct {
	File string
	revision.Span
}

// A comparison is a session of the working tree, with that of its base.
type comparison struct {
	*session
	base      *base
	behaviour behaviourState
	// shared holds the IDs of the findings that the base has too.
	shared map[string]bool
}

// Diff compares the operator in the working tree with a revision of its repository, until ctx ends.
func Diff(ctx context.Context, o *Options, repository *revision.Repository, rev revision.Revision) (*DiffResult, error) {
	if err := o.Cover.check(); err != nil {
		return nil, err
	}
	o.OnNotice(Notice{Topic: Base, Text: rev.String()})
	b, err := baseOf(ctx, o, repository, rev)
	if err != nil {
		return nil, err
	}
	defer b.close()
	c := &comparison{base: b, shared: map[string]bool{}}
	options := *o
	options.intercept = c.inBase // choosing the installation may already find something
	options.clock = b.clock
	if c.session, err = open(ctx, &options, ""); err != nil {
		return nil, err
	}
	defer func() { c.close() }()                           // a better installation replaces the session
	if err := c.search(); err != nil && ctx.Err() == nil { // a signal may have killed a build, which is not an error
		return nil, errors.Join(err, c.searcher.Close(true))
	}
	var takeovers int
	var fixed []*search.Finding
	c.clock.until(max(2*c.clock.limit, 2*c.clock.limit-c.clock.limit/upgradeShare+minCreationTime), func() {
		c.compareCreations()
		takeovers = c.testUpgrades(b, c.distinctInputs())
		fixed = c.fixed()
		c.coverageReport()
	}, c.session, b.session)
	result := c.result(takeovers, fixed)
	result.Unsaved = errors.Join(result.Unsaved, c.searcher.Close(true))
	return result, nil
}

// baseOf opens the revision of the operator that the options select in the working tree.
func baseOf(ctx context.Context, o *Options, repository *revision.Repository, rev revision.Revision) (*base, error) {
	quiet := *o
	quiet.OnNotice = func(Notice) {}
	s, err := open(ctx, &quiet, "")
	if err != nil {
		return nil, err
	}
	defer s.close()
	quiet.OnNotice = o.OnNotice
	b, err := s.openBase(repository, rev)
	if err != nil {
		return nil, adviseBase(err)
	}
	return b, nil
}

func adviseBase(err error) error {
	return fmt.Errorf("%w\nName a base that has this operator and builds; vmreplay try tests the working tree alone", err)
}

// search searches the base and then the working tree, whose histories it also compares with the base. Each revision
// has the time of --for, but the working tree leaves a share of its time to the upgrade test.
func (c *comparison) search() error {
	limit := c.clock.limit
	inBase, inHead, err := c.base.copy.ChangedLines(c.ctx)
	if err != nil {
		return err
	}
	c.build()
	if err := c.base.chooseInstallation(limit); err != nil {
		return adviseBase(err)
	}
	c.base.focus.changed, c.base.searcher.Options.LastWrites, c.base.observe = inBase, true, c.remember
	c.notify(Searching, "the base")
	if err := c.base.runGenerated(limit); err != nil {
		return adviseBase(c.base.explain(err))
	}
	if c.interrupted() {
		return nil
	}
	c.notify(Searching, "the working tree")
	end := 2*limit - limit/upgradeShare
	best, err := c.withBestInstallation("", end)
	if err != nil {
		return err
	}
	c.session = best
	c.focus.changed, c.searcher.Options.LastWrites, c.observe = inHead, true, c.compare
	c.behaviour.Waivers = c.project.Ignore
	return c.runGenerated(end)
}
