package faults

import (
	"context"
	"io/fs"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Options configure a search. The zero value is valid.
type Options struct {
	// Budget is the number of schedules, summed over all shards. Zero means DefaultBudget.
	Budget int
	// Depth is how many faults the systematic phases combine, and the depth of PCT. Zero means
	// DefaultDepth.
	Depth int
	// First ends the search at the first schedule that fails for a cause that is not in Baseline.
	First bool
	// Baseline holds the entries of the baseline file with which the report is compared.
	Baseline []finding.Known
	// Shard selects this search's part of the schedules, from 1 to Shards. If both are 0, it runs
	// all.
	Shard, Shards int
	// Fixtures holds the fixtures that any scenario can load, wherever it is saved. The objects of
	// other fixtures are inlined in a saved finding.
	Fixtures fs.FS
	// Longest limits every injected delay except those of timeline events. Zero means no limit.
	// Many controllers deliberately stop waiting for their caches after a few minutes.
	Longest time.Duration
	// Windows, if set, limits the faults of every phase to the decision points that the run without faults
	// has in these periods, and to those that such a fault leads to.
	Windows []Window
	// Shared is the time up to which the run without faults equals that of another scenario, which is
	// searched too. Batches of faults begin at that time, and single faults that are over by then are
	// redundant. Windows overrides Shared.
	Shared time.Duration
	// BatchesOnly ends the search after the batches of faults, the first of its phases.
	BatchesOnly bool
	// Suspects are schedules that are likely to fail. They run first, if Depth is above 1.
	Suspects []fault.Schedule
	// ByMistake makes one finding of the causes that one change of a source tree would fix. It has the ID
	// that "vmreplay try" gives it, and Found is called only for its first cause.
	ByMistake bool
	// Carryover, if set, has the failures of an earlier search of the scenario, and receives those of this one.
	Carryover *Carryover
	// LastWrites begins the search with schedules that fail the last update or patch of each object. If the
	// controller drops that error, no later event starts a reconcile that would hide the bug.
	LastWrites bool
	// Known reports whether another search has already found a cause. Such a cause is neither
	// shrunk nor reported again. It may be nil.
	Known func(*cause.Cause) bool
	// KnownMistake reports whether the mistake with the given ID has a finding already. It may be nil.
	KnownMistake func(id string) bool
	// Found is called with each finding as soon as it is shrunk, or when the search is stopped. It may be nil.
	Found func(*finding.Finding)
	// Ran is called with the IDs of the blocks of statements that the runs execute, each at least
	// once. It may be nil.
	Ran func(blocks []uint64)
	// Regression makes Write save a finding as a regression test: the searched variant is expected
	// to pass, so the replay fails until the bug is fixed. Otherwise the file expects the failure.
	Regression bool
	// Guided, if set, is the only schedule that runs.
	Guided *GuidedFailure
	// Progress is called after every schedule. It may be nil.
	Progress func(SearchProgress)
}

// SearchProgress describes how far a search has come.
type SearchProgress struct {
	Phase       string // the current phase, such as "single faults"
	Done, Total int    // how many of this shard's schedules have run, and how many there are
	Points      int    // decision points of the run without faults that have had a fault
	Of          int    // all decision points of the run without faults
	Red         int    // schedules that failed
	Causes      int    // the number of distinct causes among the failed schedules
}

// A Search looks for schedules that make one variant of one scenario fail.
type Search struct {
	player *Player
	runner WorkerSet
	o      Options
	task   *loop.T
	course *Course
	// stopped reports that failures are shrunk no further, and aborted that runs are abandoned: see package stop.
	stopped, aborted func() bool

	report   *finding.Report
	all      fault.Schedule // the single faults, the most promising first
	choices  ranking        // the same, with the redundant ones last
	pct      pctPlan
	singles  []single
	extra    []fault.Schedule // schedules of two faults, in which only the first fault leads to the second's decision point
	faulted  map[string]bool
	failures map[string]*failure // the failures seen so far, by the ID of their cause
	done     int
	total    int

	covered  map[Ground]bool // the coverage of the single faults
	followed pairs           // pairs of a fault that reached new coverage and a second fault injected there
}

// maxNoVerdicts is the number of inconclusive runs that ends a search.
const maxNoVerdicts = 5

// NewSearch prepares a search. p executes, in this process, the runs that plan the search and that
// shrink findings. runner executes all others.
func NewSearch(p *Player, runner WorkerSet, o Options) *Search {
	if o.Budget == 0 {
		o.Budget = finding.DefaultBudget
	}
	if o.Depth == 0 {
		o.Depth = finding.DefaultDepth
	}
	if len(o.Windows) > 0 {
		o.Shared = 0
	}
	if o.Shards == 0 {
		o.Shard, o.Shards = 1, 1
	}
	pct, never := p.generator().pct(o.Depth, o.Longest, o.Windows), func() bool { return false }
	return &Search{
		player: p, runner: runner, o: o, pct: pct, stopped: never, aborted: never,
		faulted: map[string]bool{}, failures: map[string]*failure{}, covered: map[Ground]bool{},
		report: p.emptyReport(&o, pct.PCT),
	}
}

// Report returns the report so far.
func (s *Search) Report() *finding.Report { return s.report }

// Quote is like Report.Quote for a finding of the running search.
func (s *Search) Quote(f *finding.Finding) { s.report.Quote(f) }

// Do searches until the budget is used or ctx is done, and returns the report so far. An error
// means that the runner failed.
func (s *Search) Do(ctx context.Context) (*finding.Report, error) {
	return s.report, (&loop.Loop{Jobs: len(s.runner)}).Do(ctx, func(t *loop.T) {
		t.Reorder(loop.Order{Class: loop.Faults})
		t.Check(s.runIn(t, nil))
	})
}

// runIn is Do as part of a task. course is nil unless the search is one of several of its scenario.
func (s *Search) runIn(t *loop.T, course *Course) (err error) {
	// Only a copy of the player asks the task for its runs, because a worker of the caller may use the original.
	original, inTask := s.player, *s.player
	s.task, inTask.task, s.player, s.course = t, t, &inTask, course
	defer func() { s.player = original }()
	s.stopped = func() bool { return stop.Hurried(t.Context()) }
	s.aborted = func() bool { return stop.Aborted(t.Context()) }
	if s.o.Guided != nil {
		t.Analyse(func() { s.confirm(s.o.Guided) })
	} else {
		if course != nil {
			s.o.Carryover = &course.failures
		}
		s.o.Carryover.restore(s)
		err = s.search()
		s.o.Carryover.keep(s)
		course.endSearch()
	}
	s.report.Interrupted = t.Stopped() || s.over() && s.done < s.total
	s.finishReport()
	s.report.Compare(s.o.Baseline)
	if len(s.player.missing) > 0 { // an accepted finding may be one that this binary cannot show
		s.report.Gone = nil
		s.report.Missed = nil
	}
	return err
}

// capDelays limits delays to Options.Longest, and drops the duplicates that result.
func (s *Search) capDelays(all fault.Schedule) (kept fault.Schedule) {
	if s.o.Longest == 0 {
		return all
	}
	seen := map[engine.Fault]bool{}
	for _, f := range all {
		if f.Process() != engine.User {
			f.Delay = min(f.Delay, s.o.Longest)
		}
		if !seen[f] {
			seen[f] = true
			kept = append(kept, f)
		}
	}
	return kept
}

// minSingles is how many single faults are tried before any pair, however small the budget is.
const minSingles = 30

// A phase is a series of schedules that are generated on demand.
type phase struct {
	name  string
	count *int // the report's counter for this phase
	n     int
	make  func(i int) fault.Schedule
	each  func(i int, o *ScheduleOutcome) // called for every outcome, including those of other shards
}

func (s *Search) search() error {
	s.all = s.capDelays(s.player.generator().singleFaults(windows(s.o.Windows).split(s.o.Shared)))
	s.choices = s.player.rank(s.all, s.o.Shared)
	counts := &s.report.Schedules
	left := s.o.Budget - 1
	var together []fault.Schedule
	singles := len(s.all)
	if s.o.Depth > 1 {
		together = s.batches(left)
		left -= len(together)
		singles = min(s.choices.needed, max(s.o.Budget/2, minSingles))
	}
	singles = min(singles, left)
	s.total = s.share(s.o.Budget)
	batchesOnly := s.o.BatchesOnly || s.course != nil && s.course.SweepOnly
	if batchesOnly {
		s.total = s.share(1 + len(together))
	}
	s.report.Skipped = s.choices.skipped(singles)
	first := 1
	if s.owns(0) {
		counts.Written++
		s.done++
		s.record(0, nil, s.player.reference.outcome)
		s.player.reference.outcome.Reach = Reach{}
	}
	if len(s.all) == 0 { // the windows hold no decision point
		s.total = s.done
		return nil
	}
	next := func(p phase) error {
		from := first
		first += p.n
		return s.play(from, p)
	}
	err := next(phase{name: "batches of faults", count: &counts.Together, n: len(together), make: func(i int) fault.Schedule { return s.capDelays(together[i]) }})
	if err != nil || batchesOnly {
		return err
	}
	err = next(phase{
		name: "single faults", count: &counts.Singles, n: singles,
		make: func(i int) fault.Schedule { return fault.Schedule{s.choices.faults[i]} },
		each: s.recordSingle,
	})
	if err != nil {
		return err
	}
	return s.deeper(singles, left-singles, next)
}

// batches returns the schedules of the first phase, of which the budget has left some.
func (s *Search) batches(left int) []fault.Schedule {
	p, in := s.player, windows(s.o.Windows).from(s.o.Shared)
	all := slices.Clone(s.o.Suspects)
	if s.o.LastWrites {
		all = append(all, p.generator().lastWrites(in, fault.Status(http.StatusInternalServerError), "update", "patch")...)
	}
	switch {
	case s.course == nil:
		all, left = append(all, p.generator().batches(in)...), left/2
	case s.course.SweepOnly:
		all = append(all, s.course.sweepOf(p, in)...)
	default:
		all, left = distinct(slices.Concat(all, p.generator().lostLeases(in), p.generator().rewinds(in), s.course.sweepOf(p, in), p.generator().batches(in))), left/2
	}
	return all[:min(len(all), left)]
}

// distinct returns the first of each set of equal schedules.
func distinct(all []fault.Schedule) []fault.Schedule {
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(s fault.Schedule) bool {
		id := Identify(s)
		repeats := seen[id]
		seen[id] = true
		return repeats
	})
}

// deeper runs the search phases that follow the most promising single faults. Each gets up to half
// of the remaining budget: pairs of faults, starting with writes that keep failing, outages, and pairs whose
// first fault reached new coverage; the other single faults; and PCT, up to the expected number of
// schedules for its depth. Random schedules use the rest.
func (s *Search) deeper(singles, left int, next func(phase) error) error {
	counts, seed := &s.report.Schedules, s.player.Seed
	var lasting, drawn []fault.Schedule
	if s.o.Depth > 1 {
		lasting = s.player.generator().persistentlyFailingWrites(windows(s.o.Windows).from(s.o.Shared))
		if s.o.Shared > 0 { // what a failure in the prefix leaves behind may show only after it
			lasting = append(s.player.generator().failedWrites(windows{{Until: s.o.Shared}}), lasting...)
		}
		_, outages := s.player.generator().systemOutages(windows(s.o.Windows).from(s.o.Shared))
		lasting = append(lasting, outages...)
		lasting = lasting[:min(len(lasting), left/8)]
		all := pairsOf(s.singles, s.player.reference.outcome.Order)
		drawn = s.followed.first(left / 4)
		drawn = append(drawn, all.first(left/2-len(lasting)-len(drawn))...)
		s.report.Pairs = finding.Pruned{All: pairCount(len(s.singles)), SameOrder: all.sameOrder, Independent: all.independent, Exclusive: all.exclusive, Kept: len(all.kept)}
	}
	left -= len(lasting) + len(drawn)
	others := min(len(s.all)-singles, (left+1)/2)
	s.report.Skipped = s.choices.skipped(singles + others)
	left -= others
	pct := s.pct.within(left / 2)
	anything := slices.Concat(slices.Collect(slices.Chunk(s.all, 1)), s.extra)
	for _, p := range []phase{
		{name: "lasting failures", count: &counts.Together, n: len(lasting), make: func(i int) fault.Schedule { return lasting[i] }},
		{name: "pairs", count: &counts.Pairs, n: len(drawn), make: func(i int) fault.Schedule { return s.capDelays(drawn[i]) }},
		{name: "other single faults", count: &counts.Singles, n: others, make: func(i int) fault.Schedule { return fault.Schedule{s.choices.faults[singles+i]} }},
		{name: "PCT", count: &counts.PCT, n: pct, make: func(i int) fault.Schedule { return s.pct.schedule(seed, uint64(i)) }},
		{name: "random", count: &counts.Random, n: left - pct, make: func(i int) fault.Schedule {
			return s.capDelays(randomSchedule(anything, seed, uint64(i)))
		}},
	} {
		if err := next(p); err != nil {
			return err
		}
	}
	return nil
}

// owns reports whether a schedule belongs to this shard.
func (s *Search) owns(number int) bool { return number%s.o.Shards == s.o.Shard-1 }

// share returns how many of the first n schedules belong to this shard.
func (s *Search) share(n int) int { return (n + s.o.Shards - s.o.Shard) / s.o.Shards }

// play runs this shard's schedules of a phase, or all of them if every shard needs all outcomes.
func (s *Search) play(from int, p phase) error {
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
	outcomes := s.runner.play(s.task, schedules, s.course.costs(len(s.player.reference.steps)))
	if s.course != nil && s.course.SweepOnly { // the analysis of one failure must not keep the other places waiting
		outcomes = slices.Values(slices.Collect(outcomes))
	}
	for played := range outcomes {
		if played.Err != nil {
			return played.Err
		}
		if p.each != nil {
			p.each(played.Number, played.Outcome)
		}
		if number := from + played.Number; s.owns(number) {
			*p.count++
			s.done++
			s.record(number, played.Schedule, played.Outcome)
		}
		if s.progress(p.name); s.over() {
			return nil
		}
	}
	return nil
}

// over reports whether the search should stop early.
func (s *Search) over() bool {
	return s.o.First && s.hasNewFailure() || len(s.report.NoVerdict) >= maxNoVerdicts || s.course.isOutdated()
}

// recordSingle records the outcome of a single fault, for pairing.
func (s *Search) recordSingle(i int, o *ScheduleOutcome) {
	c := s.choices.faults[i]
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
		Fault: c, at: s.player.reference.index[c.Point], rejoins: o.Rejoins, lacks: o.Lacks, order: o.Order, red: o.Red,
	})
}

// record adds the outcome of one of this shard's schedules to the report.
func (s *Search) record(number int, schedule fault.Schedule, o *ScheduleOutcome) {
	r := s.report
	if o.Status != string(run.Judged) {
		r.NoVerdict = append(r.NoVerdict, finding.NoVerdict{Number: number, Status: o.Status, Detail: o.Detail, Schedule: schedule})
		return
	}
	if len(o.Unapplied) > 0 {
		r.Unapplied++
		if len(schedule) == 1 {
			r.NeverApplied = union(r.NeverApplied, []string{cause.DescribeFault(schedule[0])})
		}
	}
	if o.Unplayed {
		r.Unplayed++
	}
	for _, p := range schedule {
		if _, known := s.player.reference.index[p.Point]; known && !slices.Contains(o.Unapplied, p.Point) {
			s.faulted[p.Point] = true
		}
	}
	s.course.record(schedule, o)
	if s.o.Ran != nil {
		s.o.Ran(o.Reach.Blocks)
	}
	c := &r.Coverage
	c.Decisions, c.Rules = union(c.Decisions, o.Reach.Points), union(c.Rules, o.Reach.Rules)
	c.States, c.Judged = union(c.States, o.Reach.States), union(c.Judged, o.Reach.Judged)
	if o.Red {
		r.Schedules.Red++
		if known := s.failures[o.Cause.ID()]; known != nil {
			known.runs++
		} else {
			s.task.Analyse(func() { s.recordFailure(number, schedule, o) })
		}
	}
}

func (s *Search) progress(phase string) {
	if s.o.Progress != nil {
		s.o.Progress(SearchProgress{
			Phase: phase, Done: s.done, Total: s.total, Points: len(s.faulted), Of: len(s.player.reference.index),
			Red: s.report.Schedules.Red, Causes: len(s.failures),
		})
	}
}
