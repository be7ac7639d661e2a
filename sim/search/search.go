package search

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// Options say how far a search goes. The zero value is a usable one.
type Options struct {
	// Budget is the number of schedules, of all shards together; 0 means
	// DefaultBudget.
	Budget int
	// Depth is how many faults go together in the systematic part, and the
	// depth of PCT; 0 means DefaultDepth.
	Depth int
	// First ends the search at the first schedule that fails for a cause that is not in Baseline.
	First bool
	// Baseline are the causes with which the report is compared.
	Baseline []Known
	// Shard is the part of the work that is done, from 1 to Shards; 0 of 0 is all.
	Shard, Shards int
	// Fixtures are those that a scenario finds wherever it lies. What a finding has of
	// others is written into its file.
	Fixtures fs.FS
	// Longest is how late anything may come that is no user's doing; 0 means any time. Many
	// controllers give up on their caches after minutes, and mean to.
	Longest time.Duration
	// Known says that a cause was found in another search. It is no finding of this one, and
	// what it takes for it is not looked for again. It may be nil.
	Known func(*Cause) bool
	// Found is called with each finding as soon as it is shrunk. It may be nil.
	Found func(*Finding)
	// Regression makes Write save a finding as a regression test: the searched variant is expected
	// to pass, so the replay fails until the bug is fixed. Otherwise the file expects the failure.
	Regression bool
	// Progress is called after every schedule. It may be nil.
	Progress func(Progress)
}

// DefaultBudget is enough for every single fault of a short story, and
// some hundred schedules of every later kind.
const DefaultBudget = 2000

// DefaultDepth has faults go in pairs, too.
const DefaultDepth = 2

// Progress is how far a search is.
type Progress struct {
	Phase       string // "single faults"
	Done, Total int    // schedules, of this shard
	Points      int    // decisions of the written order that had a fault
	Of          int    // decisions of the written order
	Red         int    // schedules that failed
	Causes      int    // of those
}

// A Search looks for the orders that break one story under one variant.
type Search struct {
	player *Player
	runner Runner
	o      Options

	stopped func() bool // by a signal: that the time is up lets a finding be made whole
	report  *Report
	choices fault.Schedule
	singles []single
	extra   []fault.Schedule // each a fault where only another one leads, after that one
	faulted map[string]bool
	failing map[string]*failing // by the cause's ID
	done    int
	total   int

	covered  map[Ground]bool // by single faults
	followed pairs           // of those that covered something new, and a fault there
}

// maxNoVerdicts is after how many runs without a verdict a search ends.
const maxNoVerdicts = 5

// NewSearch prepares a search. The player, in this process, plays what decides
// where the search goes and shrinks what it finds; the runner plays the rest.
func NewSearch(p *Player, runner Runner, o Options) *Search {
	if o.Budget == 0 {
		o.Budget = DefaultBudget
	}
	if o.Depth == 0 {
		o.Depth = DefaultDepth
	}
	if o.Shards == 0 {
		o.Shard, o.Shards = 1, 1
	}
	return &Search{
		player: p, runner: runner, o: o,
		faulted: map[string]bool{}, failing: map[string]*failing{}, covered: map[Ground]bool{},
		report: &Report{
			Scenario: p.Story.Metadata.Name, Path: p.Story.Pos.File, Variant: p.Variant, Flags: p.flags(), Module: p.module(),
			Seed: p.Seed, Budget: o.Budget, Depth: o.Depth, Bound: p.Bound.String(),
			Shards: []int{o.Shard}, Of: o.Shards, PCT: p.pct(o.Depth, o.Longest),
			NeverApplied: []string{}, Findings: []Finding{}, NoVerdict: []NoVerdict{},
			Coverage: Coverage{
				PerturbedPoints: []string{}, Decisions: []string{}, Rules: []string{}, States: []string{}, Judged: []string{}, NeverJudged: []string{}, NeverReached: []string{},
			},
		},
	}
}

// Report returns the report so far.
func (s *Search) Report() *Report { return s.report }

// Do searches until the budget is used or ctx ends.
// The report is of what was done until then. An error means that the runner
// failed.
func (s *Search) Do(ctx context.Context) (*Report, error) {
	s.stopped = func() bool { return errors.Is(ctx.Err(), context.Canceled) }
	err := s.search(ctx)
	s.report.Interrupted = ctx.Err() != nil || s.over() && s.done < s.total
	s.settle()
	s.report.Compare(s.o.Baseline)
	return s.report, err
}

// timely has nothing come later than the options allow, and leaves out what is the same then.
func (s *Search) timely(all fault.Schedule) (kept fault.Schedule) {
	if s.o.Longest == 0 {
		return all
	}
	seen := map[engine.Fault]bool{}
	for _, f := range all {
		if !strings.HasPrefix(f.Point, engine.User+":") {
			f.Delay = min(f.Delay, s.o.Longest)
		}
		if !seen[f] {
			seen[f] = true
			kept = append(kept, f)
		}
	}
	return kept
}

// alone is how many single faults are tried before any pair, however small the budget is.
const alone = 30

// A phase is a number of schedules that are made when their turn comes.
type phase struct {
	name  string
	count *int // of the report
	n     int
	make  func(i int) fault.Schedule
	each  func(i int, o *Outcome) // sees every outcome, those of other shards too
}

func (s *Search) search(ctx context.Context) error {
	s.choices = s.timely(s.player.choices())
	counts := &s.report.Schedules
	left := s.o.Budget - 1
	var together []fault.Schedule
	singles := len(s.choices)
	if s.o.Depth > 1 {
		together = s.player.together()
		together = together[:min(len(together), left/2)]
		left -= len(together)
		singles = min(singles, max(s.o.Budget/2, alone))
	}
	singles = min(singles, left)
	s.total = s.share(s.o.Budget)
	first := 1
	if s.owns(0) {
		counts.Written++
		s.done++
		s.take(0, nil, s.player.written.outcome)
		s.player.written.outcome.Reach = Reach{}
	}
	next := func(p phase) error {
		from := first
		first += p.n
		return s.play(ctx, from, p)
	}
	err := next(phase{name: "faults of one sort", count: &counts.Together, n: len(together), make: func(i int) fault.Schedule { return s.timely(together[i]) }})
	if err != nil {
		return err
	}
	err = next(phase{
		name: "single faults", count: &counts.Singles, n: singles,
		make: func(i int) fault.Schedule { return fault.Schedule{s.choices[i]} },
		each: s.single,
	})
	if err != nil {
		return err
	}
	return s.deeper(singles, left-singles, next)
}

// deeper are the phases after the single faults that promise most. Each has half of what
// is left of the budget: pairs, first writes that keep failing and those that follow leads; the other single faults; and PCT, until
// it may be expected to have met an order of its depth. Random schedules use up what remains.
func (s *Search) deeper(singles, left int, next func(phase) error) error {
	counts, seed := &s.report.Schedules, s.player.Seed
	var lasting, drawn []fault.Schedule
	if s.o.Depth > 1 {
		lasting = s.player.lasting()
		lasting = lasting[:min(len(lasting), left/8)]
		all := pairsOf(s.singles, s.player.written.outcome.Order)
		drawn = s.followed.first(left / 4)
		drawn = append(drawn, all.first(left/2-len(lasting)-len(drawn))...)
		s.report.Pairs = Pruned{All: pairCount(len(s.singles)), SameOrder: all.sameOrder, Independent: all.independent, Exclusive: all.exclusive, Kept: len(all.kept)}
	}
	left -= len(lasting) + len(drawn)
	others := min(len(s.choices)-singles, (left+1)/2)
	left -= others
	pct := s.report.PCT.within(left / 2)
	anything := slices.Concat(slices.Collect(slices.Chunk(s.choices, 1)), s.extra)
	for _, p := range []phase{
		{name: "writes that keep failing", count: &counts.Together, n: len(lasting), make: func(i int) fault.Schedule { return lasting[i] }},
		{name: "pairs", count: &counts.Pairs, n: len(drawn), make: func(i int) fault.Schedule { return s.timely(drawn[i]) }},
		{name: "other single faults", count: &counts.Singles, n: others, make: func(i int) fault.Schedule { return fault.Schedule{s.choices[singles+i]} }},
		{name: "PCT", count: &counts.PCT, n: pct, make: func(i int) fault.Schedule { return s.report.PCT.schedule(seed, uint64(i)) }},
		{name: "random", count: &counts.Random, n: left - pct, make: func(i int) fault.Schedule {
			return s.timely(randomSchedule(anything, seed, uint64(i)))
		}},
	} {
		if err := next(p); err != nil {
			return err
		}
	}
	return nil
}

// owns says whether a schedule is this shard's.
func (s *Search) owns(number int) bool { return number%s.o.Shards == s.o.Shard-1 }

// share is how many of the first n schedules are this shard's.
func (s *Search) share(n int) int { return (n + s.o.Shards - s.o.Shard) / s.o.Shards }

// play plays this shard's schedules of a phase, or all of them if each shard has
// to see all outcomes.
func (s *Search) play(ctx context.Context, from int, p phase) error {
	scout := p.each != nil && s.o.Depth > 1
	schedules := func(yield func(int, fault.Schedule) bool) {
		for i := range p.n {
			if (scout || s.owns(from+i)) && !yield(i, p.make(i)) {
				return
			}
		}
	}
	if s.over() {
		return nil
	}
	for played := range s.runner.Play(ctx, schedules) {
		if played.Err != nil {
			return played.Err
		}
		if p.each != nil {
			p.each(played.Number, played.Outcome)
		}
		if number := from + played.Number; s.owns(number) {
			*p.count++
			s.done++
			s.take(number, played.Schedule, played.Outcome)
		}
		if s.progress(p.name); s.over() {
			return nil
		}
	}
	return nil
}

// over says that the search need not go on.
func (s *Search) over() bool {
	for id := range s.failing {
		if s.o.First && !slices.ContainsFunc(s.o.Baseline, func(k Known) bool { return k.Covers(id, s.report.Scenario) }) {
			return true
		}
	}
	return len(s.report.NoVerdict) >= maxNoVerdicts
}

// single takes in what a fault does alone.
func (s *Search) single(i int, o *Outcome) {
	c := s.choices[i]
	if len(o.Unapplied) > 0 || o.Status != "" {
		return
	}
	if !o.Red && !o.Unplayed {
		s.follow(c, o.Leads)
		for _, m := range o.Extra {
			for _, t := range m.Try() {
				s.extra = append(s.extra, fault.Schedule{c, t.Fault})
			}
		}
	}
	s.singles = append(s.singles, single{
		Fault: c, at: s.player.written.index[c.Point], rejoins: o.Rejoins, lacks: o.Lacks, order: o.Order, red: o.Red,
	})
}

// take takes in the outcome of a schedule of this shard.
func (s *Search) take(number int, schedule fault.Schedule, o *Outcome) {
	r := s.report
	if o.Status != string(sim.Judged) {
		r.NoVerdict = append(r.NoVerdict, NoVerdict{Number: number, Status: o.Status, Detail: o.Detail, Schedule: schedule})
		return
	}
	if len(o.Unapplied) > 0 {
		r.Unapplied++
		if len(schedule) == 1 {
			r.NeverApplied = union(r.NeverApplied, []string{describe(schedule[0])})
		}
	}
	if o.Unplayed {
		r.Unplayed++
	}
	for _, p := range schedule {
		if _, known := s.player.written.index[p.Point]; known && !slices.Contains(o.Unapplied, p.Point) {
			s.faulted[p.Point] = true
		}
	}
	c := &r.Coverage
	c.Decisions, c.Rules = union(c.Decisions, o.Reach.Points), union(c.Rules, o.Reach.Rules)
	c.States, c.Judged = union(c.States, o.Reach.States), union(c.Judged, o.Reach.Judged)
	if o.Red {
		r.Schedules.Red++
		s.fail(number, schedule, o)
	}
}

func (s *Search) progress(phase string) {
	if s.o.Progress != nil {
		s.o.Progress(Progress{
			Phase: phase, Done: s.done, Total: s.total, Points: len(s.faulted), Of: len(s.player.written.index),
			Red: s.report.Schedules.Red, Causes: len(s.failing),
		})
	}
}
