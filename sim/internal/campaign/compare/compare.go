package compare

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/strategy"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/upgrades"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
)

// A Result is what a change does. Its findings are the new ones and the hazards of the upgrade.
type Result struct {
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

// A Comparison tests the working tree and a base revision in the same way, and compares the results.
type Comparison struct {
	// head is the pipeline of the working tree.
	head *pipeline.Pipeline
	base *upgrades.Base
	// results is nil if the base's results cannot be stored.
	results   *baseResults
	behaviour behaviourState
	// shared holds the IDs of the findings that the base has too.
	shared map[string]bool
	// sameInstallation reports that both revisions have the same CRDs and arguments.
	sameInstallation bool
}

// Open discovers the operator in the working tree and in a revision. The caller must close the comparison.
func Open(ctx context.Context, o *pipeline.Options, repository *revision.Repository, rev revision.Revision) (*Comparison, error) {
	b, err := baseOf(ctx, o, repository, rev)
	if err != nil {
		return nil, err
	}
	c := &Comparison{base: b, shared: map[string]bool{}}
	c.head, err = pipeline.Open(ctx, o, pipeline.Role{Clock: b.Clock, Decide: c.withholdShared})
	if err != nil {
		b.Close()
		return nil, err
	}
	old, now := b.Subject.Operator, c.head.Subject.Operator
	c.sameInstallation = slices.Equal(old.Pod.Args, now.Pod.Args) && reflect.DeepEqual(prepare.Contents(old.CRDs), prepare.Contents(now.CRDs))
	return c, nil
}

// Close ends the processes of both revisions, and removes their files. It returns the error of closing the journals.
func (c *Comparison) Close() error {
	err := c.head.CloseJournals(true)
	c.head.Close()
	c.base.Close()
	if c.results != nil {
		c.results.cache.Close()
	}
	return err
}

// baseOf opens the revision of the operator that the options select in the working tree.
func baseOf(ctx context.Context, o *pipeline.Options, repository *revision.Repository, rev revision.Revision) (*upgrades.Base, error) {
	quiet := *o
	quiet.OnNotice = nil
	p, err := pipeline.Open(ctx, &quiet, pipeline.Role{})
	if err != nil {
		return nil, err
	}
	defer p.Close()
	p.Log.OnNotice = o.OnNotice
	b, err := upgrades.OpenBase(p, repository, rev)
	if err != nil {
		return nil, adviseBase(err)
	}
	return b, nil
}

func adviseBase(err error) error {
	return fmt.Errorf("%w\nName a base that has this operator and builds; vmreplay try tests the working tree alone", err)
}

// focus directs the search of a pipeline at the changed lines.
func (c *Comparison) focus(p *pipeline.Pipeline, changed revision.Lines) {
	p.Learner.Changed, p.Searcher.Session.Options.LastWrites = changed, true
	if c.sameInstallation {
		p.Pack.Changed = changed
	}
}

// Search searches the base and then the working tree, whose histories it also compares with the base. Each revision
// has the time of --for, but the working tree leaves a share of its time to the upgrade test.
func (c *Comparison) Search() error {
	inBase, inHead, err := c.base.Copy.ChangedLines(c.head.Scope.Context())
	if err != nil {
		return err
	}
	c.head.Build()
	if err := c.searchBase(inBase); err != nil {
		return adviseBase(err)
	}
	if c.head.Scope.Interrupted() {
		return nil
	}
	c.head.Log.Notify(notice.Searching, "the working tree")
	best, err := c.head.WithBestInstallation(c.searchEnd())
	if err != nil {
		return err
	}
	c.head, c.behaviour.Waivers = best, best.Subject.Project.Ignore
	c.focus(c.head, inHead)
	created, err := c.head.CreateSamples(c.searchEnd())
	if err != nil {
		return err
	}
	steering := newSteering(c.head, inHead)
	return search(c.head, created, c.searchEnd(), func(t *loop.T, sc *workload.Scenario, r *simrun.Result) {
		steering.observe(sc, r)
		t.Spawn(comparing, func(t *loop.T) { c.compare(t, sc, r) })
	})
}

// comparing is the order of a task that compares a history with the base. It goes before further histories, because it
// holds a whole run.
var comparing = loop.Order{Class: loop.Actions, Priority: math.MinInt32}

// search executes the search of try until the clock shows end, and shows follow the run of each history.
func search(p *pipeline.Pipeline, created campaign.Created, end time.Duration, follow func(*loop.T, *workload.Scenario, *simrun.Result)) error {
	_, err := p.Do(end, func(t *loop.T) {
		campaign.FollowHistories(t, follow)
		strategy.Search(p, created)(t)
	})
	return err
}

// searchBase searches the base, with the results that earlier comparisons have stored.
func (c *Comparison) searchBase(changed revision.Lines) error {
	limit := c.head.Clock.Limit
	// Without stored results the search is only slower. If the base does not build, its first run says so.
	c.head.Clock.Pause(func() { c.results, _ = openResults(c.base) })
	if err := c.base.ChooseInstallation(limit); err != nil {
		return err
	}
	c.focus(c.base.Pipeline, changed)
	c.head.Log.Notify(notice.Searching, "the base")
	created, err := c.base.CreateSamples(limit)
	if err == nil {
		err = search(c.base.Pipeline, created, limit, c.remember)
	}
	if err != nil {
		return c.base.Explain(err)
	}
	if c.results != nil {
		recalled, made := c.results.memory.Counts()
		c.head.Log.Notifyf(notice.Searched, "the base: %s taken from the cache, %d made", finding.Plural(recalled, "run"), made)
	}
	return nil
}

// searchEnd returns what the clock shows when the search of the working tree must end.
func (c *Comparison) searchEnd() time.Duration {
	limit := c.head.Clock.Limit
	return 2*limit - limit/campaign.UpgradeShare
}

// Conclude tests the upgrade from the base, finds out which of the base's findings are fixed, and returns the result.
func (c *Comparison) Conclude() *Result {
	var takeovers int
	var fixed []*findings.Finding
	end := max(2*c.head.Clock.Limit, c.searchEnd()+campaign.MinCreationTime)
	_, _ = c.head.Do(end, func(t *loop.T) { // the task reports no error
		fixed = c.fixed() // first, because a few replays are cheap, and a slow operator may leave no time after the rest
		c.compareCreations(t)
		takeovers = upgrades.FindHazards(t, c.head, c.base, c.distinctInputs())
		c.head.Coverage.Explain(t)
	}, c.base.Pipeline)
	return c.result(takeovers, fixed)
}
