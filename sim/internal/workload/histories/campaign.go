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

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/values"
)

// A Host runs the histories of one subject, and receives what they find.
type Host interface {
	// Run runs a history without faults. A history with an Interval needs no checks. The result is nil
	// if the scenario cannot be run.
	Run(workload.History) (*sim.Result, error)
	// Found is called once for each mistake, and Repeated whenever another field shows it too.
	Found(*Failure) error
	Repeated(*Failure)
}

// A Filter limits the runs whose failures are investigated. reproduce, for example, wants only the runs that log the
// lines of its bug report. Other runs count as passing.
type Filter interface {
	Wants(*sim.Result) bool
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
	*workload.Subject
	// Samples are the kind's other samples, each as changes of the subject.
	Samples [][]values.Change
	Tally   Tally
	Novel   NovelQueue

	host     Host
	campaign *Campaign
	queue    []task
	spent    int // the cost of the tasks so far, in runs
	random   *rand.Rand
	// proposed holds the names of the proposals so far, and actions their actions, for chains.
	proposed map[string]bool
	actions  []workload.Action
	creation creationRun

	surveyor     surveyor
	investigator investigator
	// reopened counts the provisional failures whose mistakes may be reported again.
	reopened int
	// explained are the symptoms of the mistakes that were found.
	explained []symptom
}

// A task is one history or survey, with what follows from its result.
type task struct {
	priority workload.Priority
	do       func(context.Context) error
	// history is the history that do runs first, or nil if that is not known yet.
	history *workload.History
	// foreign reports that another shard runs the history once the campaign is divided.
	foreign bool
}

// urgent is the priority of a task that confirms a suspicion.
const urgent workload.Priority = 0

// runsPerChain is the ratio of all histories to chains. Chains never run out.
const runsPerChain = 15

// Add adds a subject. It needs only its Target and Fields, because its first history shows the rest.
func (c *Campaign) Add(target *workload.Subject, host Host) *Subject {
	if c.covered == nil {
		c.covered, c.mistakes, c.Waived = map[unit]bool{}, map[mistake]*Failure{}, map[string]bool{}
	}
	s := &Subject{
		Subject: target, host: host, campaign: c, proposed: map[string]bool{},
		random: rand.New(rand.NewPCG(c.Seed, uint64(len(c.Subjects)))),
		Tally:  Tally{Skipped: map[Reason]int{}, tried: map[string]bool{}},
	}
	s.Novel.subject, s.surveyor.subject, s.investigator.subject = s, s, s
	s.later(urgent, s.begin)
	c.Subjects = append(c.Subjects, s)
	return s
}

// Run runs histories, the most promising of all subjects first, until each subject has had about limit
// runs or has none left, or until ctx ends. Runs that shrink a failure do not count.
func (c *Campaign) Run(ctx context.Context, limit int) error {
	for _, s := range c.Subjects {
		s.later(workload.Chains, func(ctx context.Context) error { return s.chains(ctx, limit/runsPerChain) })
	}
	for ctx.Err() == nil {
		var next *Subject
		for _, s := range c.Subjects {
			if len(s.queue) > 0 && s.spent < limit && s.Tally.Skipped[Inconclusive] < maxInconclusive && (next == nil || s.before(next)) {
				next = s
			}
		}
		if next == nil {
			break
		}
		c.divided = c.divided || c.Shard.Count > 1 && next.spent >= c.Shard.Common
		next.expect(next.upcoming(limit - next.spent))
		t := next.queue[0]
		next.queue = next.queue[1:]
		if err := t.do(ctx); err != nil {
			return err
		}
	}
	return nil
}

// maxInconclusive is the number of hung runs after which a subject gets no more. Each costs the time of
// the watchdog.
const maxInconclusive = 2

// before reports whether s's next task precedes that of other. Subjects take turns within a priority.
func (s *Subject) before(other *Subject) bool {
	if a, b := s.queue[0].priority, other.queue[0].priority; a != b {
		return a < b
	}
	return s.spent < other.spent
}

func (s *Subject) later(priority workload.Priority, do func(context.Context) error) {
	s.enqueue(task{priority: priority, do: do})
}

// enqueue queues a task behind those of the same priority.
func (s *Subject) enqueue(t task) {
	i := slices.IndexFunc(s.queue, func(other task) bool { return other.priority > t.priority })
	if i < 0 {
		i = len(s.queue)
	}
	s.queue = slices.Insert(s.queue, i, t)
}

// tryLater queues a history that the given shard runs, and passes the result of try to then, which may be nil.
func (s *Subject) tryLater(priority workload.Priority, shard Shard, h workload.History, then func(*sim.Result)) {
	s.enqueue(task{priority: priority, history: &h, foreign: !shard.owns(s, h), do: func(ctx context.Context) error {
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

// Finished reports whether all histories of the subject have run, apart from further chains.
func (s *Subject) Finished() bool {
	return !slices.ContainsFunc(s.queue, func(t task) bool { return t.priority < workload.Chains })
}
