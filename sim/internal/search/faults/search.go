package faults

import (
	"context"
	"io/fs"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/tried"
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
	// Predicts begins the search with the schedules of package predict, if Depth is above 1.
	Predicts bool
	// Memory, if set, has what earlier searches have tried, and receives what this one tries. The findings then depend on it.
	Memory *tried.ScenarioMemory
	// EndsIfRed ends a search of one shard after the run without faults if that run has a new finding, or if FailsAsWritten reports
	// that the scenario fails with its own deadlines.
	EndsIfRed, FailsAsWritten bool
	// NeverApplied names the checks that fail as the scenario is written only because they never apply. A run in which
	// such a check still does not apply has not tested the code, so its failure is no finding.
	NeverApplied []string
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

// owns reports whether a schedule belongs to this shard.
func (s *Search) owns(number int) bool { return number%s.o.Shards == s.o.Shard-1 }

// share returns how many of the first n schedules belong to this shard.
func (s *Search) share(n int) int { return (n + s.o.Shards - s.o.Shard) / s.o.Shards }

// play runs some phases, one after the other.
func (s *Search) play(phases ...phase) error {
	for i := range phases {
		if err := s.playPhase(&phases[i]); err != nil {
			return err
		}
	}
	return nil
}

// playPhase runs this shard's schedules of a phase, or all of them if every shard needs all outcomes.
func (s *Search) playPhase(p *phase) error {
	scout := p.each != nil && s.o.Depth > 1
	schedules := func(yield func(int, fault.Schedule) bool) {
		for i := range p.n {
			if !scout && !s.owns(p.from+i) {
				continue
			}
			schedule := p.make(i)
			isOmitted := p.omits != nil && p.omits(schedule)
			if !isOmitted && !yield(i, schedule) {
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
		if number := p.from + played.Number; s.owns(number) {
			*p.counter(played.Number)++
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
	hasFirst := s.o.First && s.hasNewFailure()
	return hasFirst || s.report.IsRedAsWritten || len(s.report.NoVerdict) >= maxNoVerdicts || s.course.isOutdated()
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
	supplied := len(c.Supplied)
	if len(o.Reach.Supplied) > 0 {
		c.Supplied = union(c.Supplied, o.Reach.Supplied)
	}
	isFirstToSupply := len(c.Supplied) > supplied // the verdict of the next search needs such a schedule again
	if len(schedule) > 0 && !isFirstToSupply {
		remembered{s.o.Memory}.note(schedule, o, c.Judged)
	}
	c.Decisions, c.Rules = union(c.Decisions, o.Reach.Points), union(c.Rules, o.Reach.Rules)
	c.States, c.Judged = union(c.States, o.Reach.States), union(c.Judged, o.Reach.Judged)
	hasTestedNothing := o.IsVacuous && slices.Contains(s.o.NeverApplied, o.Cause.Check)
	if o.Red && !hasTestedNothing {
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
