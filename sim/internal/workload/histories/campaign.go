// Package histories searches for histories that break an operator without any fault. It plans which
// histories to run and in what order, evaluates the oracles' results, shrinks what fails, and names the
// passing histories that deserve a search for faults.
//
// docs/concepts/histories.md describes the method.
package histories

import (
	"context"
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// A Host runs the histories of one subject, and receives what they find.
type Host interface {
	// Run runs a history without faults. A history with an Interval needs no checks. The result is nil
	// if the scenario cannot be run.
	Run(history.History) (*simrun.Result, error)
	// Found is called once for each mistake, and Repeated whenever another field shows it too.
	Found(*Failure) error
	Repeated(*Failure)
}

// A Filter limits the runs whose failures are investigated. reproduce, for example, wants only the runs that log the
// lines of its bug report. Other runs count as passing.
type Filter interface {
	Wants(*simrun.Result) bool
}

// A Campaign runs the histories of several subjects. Its order depends only on the seed and on the
// results, so a longer campaign continues a shorter one.
type Campaign struct {
	Seed    uint64
	Waivers []oracle.Waiver
	// Filter may be nil.
	Filter Filter
	// Subjects are in the order in which they were added.
	Subjects []*Subject
	// Waived holds the IDs that the failures would have which the waivers hide.
	Waived map[string]bool
	// Shard leaves out the histories of other shards on which no later history depends.
	Shard Shard

	covered  map[unit]bool
	mistakes map[mistake]*Failure
	// divided reports that a subject has had the common runs of a shard, and dealt counts the novel histories that
	// have been dealt to the shards.
	divided bool
	dealt   int
}

// A Subject is the state of the search for one object.
type Subject struct {
	*history.Subject
	// Samples are the kind's other samples, each as changes of the subject.
	Samples [][]delta.Change
	Tally   Tally
	Novel   NovelQueue
	// Late makes the subject's tasks wait for those of other subjects. diff sets it for the kinds that are far from a change.
	Late bool

	host     Host
	campaign *Campaign
	queue    queue
	spent    int // the cost of the tasks so far, in runs
	random   *rand.Rand
	// proposed holds the names of the proposals so far, and actions their actions, for chains.
	proposed map[string]bool
	actions  []history.Action
	creation creationRun

	surveyor     surveyor
	investigator investigator
	contractor   contractor
	catalogue    catalogue
	admitter     *admitter // nil until the creation has run
	// reopened counts the provisional failures whose mistakes may be reported again.
	reopened int
	// explained are the symptoms of the mistakes that were found.
	explained []symptom
}

// runsPerChain is the ratio of all histories to chains. Chains never run out.
const runsPerChain = 15

// Add adds a subject. It needs only its Target and Fields, because its first history shows the rest.
func (c *Campaign) Add(target *history.Subject, host Host) *Subject {
	if c.covered == nil {
		c.covered, c.mistakes, c.Waived = map[unit]bool{}, map[mistake]*Failure{}, map[string]bool{}
	}
	s := &Subject{
		Subject: target, host: host, campaign: c, proposed: map[string]bool{},
		random: rand.New(rand.NewPCG(c.Seed, uint64(len(c.Subjects)))),
		Tally:  Tally{Skipped: map[Reason]int{}, tried: map[string]bool{}},
	}
	s.Novel.subject, s.surveyor.subject, s.investigator.subject = s, s, s
	s.contractor.subject, s.catalogue.subject = s, s
	s.later(urgent, s.begin)
	c.Subjects = append(c.Subjects, s)
	return s
}

// Run runs histories, the most promising of all subjects first, until each subject has had about limit
// runs or has none left, or until ctx ends. Runs that shrink a failure do not count, nor do those for contracts,
// which have their own bounds.
func (c *Campaign) Run(ctx context.Context, limit int) error {
	return c.RunBreadth(ctx, limit, limit)
}

// RunBreadth is like Run, but stops a subject after early runs, or later when its fields and contracts have had their
// first pass.
func (c *Campaign) RunBreadth(ctx context.Context, early, limit int) error {
	for _, s := range c.Subjects {
		s.later(history.Chains, func(ctx context.Context) error { return s.chains(ctx, early/runsPerChain) })
	}
	for ctx.Err() == nil {
		next := c.next(early, limit)
		if next == nil {
			break
		}
		if c.Shard.Count > 1 && next.spent >= c.Shard.Common {
			c.divide()
		}
		next.expect(next.upcoming(limit - next.spent))
		if err := next.queue.take(next.queue.next()).do(ctx); err != nil {
			return err
		}
	}
	return c.finishAnalyses(ctx)
}

// next returns the subject whose task is due, or nil.
func (c *Campaign) next(early, limit int) (next *Subject) {
	for _, s := range c.Subjects {
		hasRunsLeft := s.spent < early || s.spent < limit && s.queue.hasBreadth()
		if len(s.queue.tasks) > 0 && hasRunsLeft && s.Tally.Skipped[Inconclusive] < maxInconclusive && (next == nil || s.before(next)) {
			next = s
		}
	}
	return next
}

// finishAnalyses reports the failures that still wait for their share. After a time limit they are hardly shrunk.
func (c *Campaign) finishAnalyses(ctx context.Context) error {
	for _, s := range c.Subjects {
		bounded := s.queue.bounded
		s.queue.bounded = false
		for len(s.queue.tasks) > 0 && s.queue.tasks[0].priority == analysis {
			if err := s.queue.take(0).do(ctx); err != nil {
				return err
			}
		}
		s.queue.bounded = bounded
	}
	return nil
}

// Forecast lets the first subject's host begin its next histories, while the caller has other work.
func (c *Campaign) Forecast(limit int) {
	if s := c.next(limit, limit); s != nil {
		s.expect(s.upcoming(limit - s.spent))
	}
}

// maxInconclusive is the number of hung runs after which a subject gets no more. Each costs the time of
// the watchdog.
const maxInconclusive = 2

// before reports whether s's next task precedes that of other. Subjects take turns within a priority.
func (s *Subject) before(other *Subject) bool {
	if s.Late != other.Late {
		return other.Late
	}
	if a, b := s.queue.urgency(), other.queue.urgency(); a != b {
		return a < b
	}
	return s.spent < other.spent
}

func (s *Subject) later(priority history.Priority, do func(context.Context) error) {
	s.queue.add(task{priority: priority, do: do})
}

// run runs a history on the host, and pays for it.
func (s *Subject) run(h history.History) (*simrun.Result, error) {
	r, err := s.host.Run(h)
	s.queue.pay(costOf(h, r))
	return r, err
}

// tryLater queues a history that the given shard runs, and passes the result of try to then, which may be nil.
func (s *Subject) tryLater(priority history.Priority, shard Shard, h history.History, then func(*simrun.Result)) {
	s.queue.add(task{priority: priority, history: &h, foreign: !shard.owns(s, h), do: func(ctx context.Context) error {
		if s.leaves(shard, h) {
			return nil
		}
		r, err := s.try(ctx, h)
		if err == nil && then != nil {
			then(r)
		}
		return err
	}})
}

// IsCostly reports whether the subject has too many fields, or too long runs, to give each field an edit of its own at first.
func (s *Subject) IsCostly() bool { return s.surveyor.costly }

// Finished reports whether all histories of the subject have run, apart from further chains.
func (s *Subject) Finished() bool {
	return !slices.ContainsFunc(s.queue.tasks, func(t task) bool { return t.priority < history.Chains })
}
