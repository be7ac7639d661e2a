package try

import (
	"context"
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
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
	if c.session, err = openBest(ctx, &options, ""); err != nil {
		return nil, err
	}
	defer c.close()
	if err := c.search(); err != nil && ctx.Err() == nil { // a signal may have killed a build, which is not an error
		return nil, errors.Join(err, c.searcher.Close(true))
	}
	takeovers := c.testUpgrades(b, c.distinctInputs())
	result := c.result(takeovers)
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

// search searches the base and then the working tree, whose histories it also compares with the base.
func (c *comparison) search() (err error) {
	if c.base.focus.changed, c.focus.changed, err = c.base.copy.ChangedLines(c.ctx); err != nil {
		return err
	}
	c.searcher.Options.LastWrites, c.base.searcher.Options.LastWrites = true, true
	c.notify(Searching, "the base")
	c.base.observe = c.remember
	if err := c.base.runGenerated(); err != nil {
		return adviseBase(c.base.explain(err))
	}
	if c.interrupted() {
		return nil
	}
	c.notify(Searching, "the working tree")
	c.behaviour.Waivers, c.observe = c.project.Ignore, c.compare
	if err := c.runGenerated(); err != nil {
		return err
	}
	c.compareCreations()
	return nil
}
