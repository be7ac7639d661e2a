package generate

import (
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Campaign holds the histories of several subjects. Their order depends only on the seed and on the
// results, so a longer campaign continues a shorter one.
type Campaign struct {
	Seed    uint64
	Waivers []oracle.Waiver
	// Module is the folder of the operator's Go module. Without it, mistakes are not told apart by their place.
	Module string
	// Wants, if set, limits the runs whose failures are investigated. reproduce, for example, wants only the runs that
	// log the lines of its bug report. Other runs count as passing.
	Wants func(*run.Result) bool
	// Ignores, if set, makes some runs count as passing too, but unlike Wants it leaves out no history. diff ignores the runs
	// that execute no changed code.
	Ignores func(*run.Result) bool
	// Subjects are in the order in which they were added.
	Subjects []*SampleSearch
	// Waived holds the IDs that the failures would have which the waivers hide.
	Waived map[string]bool
	// Shard leaves out the histories of other shards on which no later history depends.
	Shard Shard

	// mayRun, if set, is the condition of StartAfter.
	mayRun   func() bool
	spawn    func(loop.Order, loop.Task)
	covered  map[unit]bool
	mistakes map[mistake]*failure
}

// A SampleSearch is the state of the search for one object.
type SampleSearch struct {
	*action.Subject
	// Samples are the kind's other samples, each as changes of the subject.
	Samples [][]delta.FieldChange
	// UseOf, if set, returns how the operator's code uses a field, as far as the runs so far tell.
	UseOf func(delta.Path) coverage.FieldUse
	// Surroundings, if set, lets the campaign supply and vary the objects that the operator reads.
	Surroundings Surroundings
	Tally        Tally
	Novel        NovelQueue

	world    loop.World
	campaign *Campaign
	agenda   agenda
	random   *rand.Rand
	// proposed holds the names of the proposals so far, and actions their actions, for chains.
	proposed map[string]bool
	actions  []action.Action
	creation creationRun

	surveyor     surveyor
	investigator investigator
	contractor   contractor
	worlds       worldCorpus
	// reopened counts the provisional failures whose mistakes may be reported again.
	reopened int
	// explained are the symptoms of the mistakes that were found.
	explained []symptom
}

// Add adds a subject, whose histories happen in the world w. The subject needs only its Target and Fields, because its
// first history shows the rest.
func (c *Campaign) Add(target *action.Subject, w loop.World) *SampleSearch {
	if c.covered == nil {
		c.covered, c.mistakes, c.Waived = map[unit]bool{}, map[mistake]*failure{}, map[string]bool{}
	}
	s := &SampleSearch{
		Subject: target, world: w, campaign: c, proposed: map[string]bool{},
		random: rand.New(rand.NewPCG(c.Seed, uint64(len(c.Subjects)))),
		agenda: agenda{turns: map[action.Priority]int{}, pending: map[action.Priority]int{}},
		Tally:  Tally{Skipped: map[Exclusion]int{}, tried: map[string]bool{}},
	}
	s.Novel.subject, s.surveyor.subject, s.investigator.subject = s, s, s
	s.contractor.subject, s.worlds.subject = s, s
	c.Subjects = append(c.Subjects, s)
	return s
}

// Create runs the first history of each subject, which only creates the object, and returns when its failures have been
// reported. Each subject may have about limit runs in all. The runs that shrink a failure do not count, nor do those for
// contracts, which have their own bounds.
func (c *Campaign) Create(t *loop.T, limit int) {
	c.spawn = t.Spawn
	runs := make([]*run.Result, len(c.Subjects))
	for i, s := range c.Subjects {
		s.agenda.budget.Limit = limit
		s.tryLater(action.Urgent, Shard{}, action.History{}, func(r *run.Result) { runs[i] = r })
	}
	t.Await(func() bool {
		return !slices.ContainsFunc(c.Subjects, func(s *SampleSearch) bool { return s.agenda.hasTasksBefore(action.Chains) })
	})
	// A check that fails in the creation is no symptom from here on, so the analysis of the creation has to come first.
	for i, s := range c.Subjects {
		if runs[i] != nil {
			s.Observe(runs[i].Trace)
			s.creation = s.observer().creationOf(runs[i])
		}
	}
}

// StartAfter is like Start, but only the urgent histories run before a condition holds. Those confirm what the source
// shows, so a slow operator gets them although its other runs take minutes.
func (c *Campaign) StartAfter(condition func() bool) {
	c.mayRun = condition
	c.Start()
}

// Start spawns the tasks for all further histories of the subjects whose creation has happened as planned.
func (c *Campaign) Start() {
	for _, s := range c.Subjects {
		if s.creation.Trace != nil {
			s.plan()
		}
	}
}

func (s *SampleSearch) useOf(path delta.Path) coverage.FieldUse {
	if s.UseOf == nil {
		return coverage.FieldUse{}
	}
	return s.UseOf(path)
}

// Spent returns how many runs the subject has had that count towards its limit.
func (s *SampleSearch) Spent() int { return s.agenda.budget.Spent }

// Finished reports whether all histories of the subject have run, apart from further chains.
func (s *SampleSearch) Finished() bool {
	return !s.agenda.leftOut && !s.agenda.hasTasksBefore(action.Chains)
}
