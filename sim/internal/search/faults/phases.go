package faults

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// minSingles is how many single faults are tried before any pair, however small the budget is.
const minSingles = 30

// earlyStalls is how many stalls follow the predicted schedules. A search with a time limit may never get beyond the single faults.
const earlyStalls = 8

// A phase is a series of schedules that are generated on demand.
type phase struct {
	name string
	// count is the report's counter for this phase. A phase with several has countOf instead.
	count   *int
	countOf func(i int) *int
	// from is the number of the first schedule in the whole search.
	from, n int
	make    func(i int) fault.Schedule
	each    func(i int, o *ScheduleOutcome) // called for every outcome, including those of other shards
	omits   func(fault.Schedule) bool       // may be nil
}

func (p *phase) counter(i int) *int {
	if p.countOf != nil {
		return p.countOf(i)
	}
	return p.count
}

// numberPhases sets the first number of each phase. It returns the phases, and the number that follows them.
func numberPhases(from int, phases ...phase) ([]phase, int) {
	for i := range phases {
		phases[i].from = from
		from += phases[i].n
	}
	return phases, from
}

// A phasePlanner chooses the schedules of the phases of a search.
type phasePlanner struct{ search *Search }

func (s *Search) search() error {
	plan := phasePlanner{s}
	s.all = s.capDelays(s.player.generator().singleFaults(windows(s.o.Windows).split(s.o.Shared)))
	s.choices = s.player.rank(s.all, s.o.Shared)
	left := s.o.Budget - 1
	var together, predicted []fault.Schedule
	if s.o.Depth > 1 {
		together = plan.batches(left)
	}
	s.total = s.share(s.o.Budget)
	sweepOnly := s.course != nil && s.course.SweepOnly
	batchesOnly := s.o.BatchesOnly || sweepOnly
	if batchesOnly {
		s.total = s.share(1 + len(together))
	}
	s.recordReference()
	if len(s.all) == 0 { // the windows hold no decision point
		s.total = s.done
		s.report.Skipped = s.choices.skipped(0)
		return nil
	}
	var stalls []fault.Schedule
	if s.o.Longest == 0 {
		stalls = s.player.generator().stalls(windows(s.o.Windows).from(s.o.Shared))
	}
	if most := left / 4; s.o.Predicts && s.o.Depth > 1 && most > 0 && !s.over() {
		predicted = predictedFor(s.player, windows(s.o.Windows).from(s.o.Shared))
		predicted = predicted[:min(len(predicted), most)]
		early := min(len(stalls), earlyStalls, most-len(predicted))
		predicted = append(predicted, stalls[:early]...)
		stalls = stalls[early:]
	}
	left -= len(together) + len(predicted)
	singles := min(len(s.all), left)
	if s.o.Depth > 1 {
		singles = min(s.choices.needed, max(s.o.Budget/2, minSingles), left)
	}
	s.report.Skipped = s.choices.skipped(singles)
	first, next := numberPhases(1, plan.firstPhase(predicted, together), phase{
		name: "single faults", count: &s.report.Schedules.Singles, n: singles,
		make: func(i int) fault.Schedule { return fault.Schedule{s.choices.faults[i]} },
		each: s.recordSingle,
	})
	if batchesOnly {
		return s.play(first[0])
	}
	if err := s.play(remembered{s.o.Memory}.inTurn(first)...); err != nil {
		return err
	}
	deeper, _ := numberPhases(next, plan.deeper(stalls, singles, left-singles)...)
	return s.play(deeper...)
}

// recordReference adds the run without faults to the report, if that run belongs to this shard.
func (s *Search) recordReference() {
	if !s.owns(0) {
		return
	}
	s.report.Schedules.Written++
	s.done++
	s.record(0, nil, s.player.reference.outcome)
	s.player.reference.outcome.Reach = Reach{}
	isCertain := func(f finding.Finding) bool { return f.Doubt == "" && !f.IsAdvice() }
	isFound := s.hasNewFailure() && slices.ContainsFunc(s.report.Findings, isCertain)
	isRed := isFound || s.o.FailsAsWritten
	s.report.IsRedAsWritten = isRed && s.o.EndsIfRed && s.o.Shards == 1 && s.done < s.total
}

// batches returns the schedules of the first phase, of which the budget has left some.
func (plan phasePlanner) batches(left int) []fault.Schedule {
	s := plan.search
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

// deeper returns the search phases that follow the most promising single faults. Stalls get up to a quarter
// of the remaining budget. Each other phase gets up to half of the rest: pairs of faults, starting with writes that keep failing, outages, and pairs whose
// first fault reached new coverage; the other single faults; and PCT, up to the expected number of
// schedules for its depth. Random schedules use the rest.
func (plan phasePlanner) deeper(stalls []fault.Schedule, singles, left int) []phase {
	s := plan.search
	counts, seed, memory := &s.report.Schedules, s.player.Seed, remembered{s.o.Memory}
	stalls = stalls[:min(len(stalls), left/4)]
	left -= len(stalls)
	var lasting, drawn []fault.Schedule
	if s.o.Depth > 1 {
		lasting = s.player.generator().persistentlyFailingWrites(windows(s.o.Windows).from(s.o.Shared))
		if s.o.Shared > 0 { // what a failure in the prefix leaves behind may show only after it
			lasting = append(s.player.generator().failedWrites(windows{{Until: s.o.Shared}}), lasting...)
		}
		_, outages := s.player.generator().systemOutages(windows(s.o.Windows).from(s.o.Shared))
		lasting = slices.Concat(lasting, outages, s.player.generator().hurriedTogether(windows(s.o.Windows).from(s.o.Shared)))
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
	return []phase{
		{name: "stalled watches", count: &counts.Singles, n: len(stalls), omits: memory.hasPassed, make: func(i int) fault.Schedule { return stalls[i] }},
		{name: "lasting failures", count: &counts.Together, n: len(lasting), omits: memory.hasPassed, make: func(i int) fault.Schedule { return lasting[i] }},
		{name: "pairs", count: &counts.Pairs, n: len(drawn), omits: memory.hasPassed, make: func(i int) fault.Schedule { return s.capDelays(drawn[i]) }},
		{name: "other single faults", count: &counts.Singles, n: others, omits: memory.hasPassed, make: func(i int) fault.Schedule { return fault.Schedule{s.choices.faults[singles+i]} }},
		{name: "PCT", count: &counts.PCT, n: pct, make: func(i int) fault.Schedule { return s.pct.schedule(seed, memory.draw(i)) }},
		{name: "random", count: &counts.Random, n: left - pct, make: func(i int) fault.Schedule {
			return s.capDelays(randomSchedule(anything, seed, memory.draw(i)))
		}},
	}
}
