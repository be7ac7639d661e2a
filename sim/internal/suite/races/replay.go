package races

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A Replayed is what has become of a saved schedule.
type Replayed struct {
	Outcome RaceStatus
	// Failure and Schedule are set for the outcomes Fails, FailsNearby and FailsAnyway.
	Failure  *wire.FailedAssertion
	Schedule Schedule
	// Unapplied lists the points of the saved faults that the run no longer has.
	Unapplied []string
	// Other, if set, is a failure of the saved schedule or of a similar one that has another cause.
	Other *wire.FailedAssertion
	// Nearby counts the other schedules that have run, and Longest is their longest delay.
	Nearby  int
	Longest time.Duration
}

// A RaceStatus says whether a saved race is still there.
type RaceStatus int

// The values of RaceStatus.
const (
	// Inconclusive means that a run got stuck or was interrupted, or that the suite's set-up has failed.
	Inconclusive RaceStatus = iota
	// Absent means that the suite no longer has the test, or skips it.
	Absent
	// FailsAnyway means that the test fails without the faults too.
	FailsAnyway
	Fails
	// FailsNearby means that the saved schedule passes, but a similar one fails.
	FailsNearby
	Passes
)

// Replay runs a saved schedule. If that passes, it runs similar ones, because any change to the code shifts times and
// numbers. It uses the options Run and Jobs.
func Replay(ctx context.Context, s *BuiltSuite, saved *Race, o Options) (r Replayed, err error) {
	err = (&loop.Loop{Jobs: o.Jobs}).Do(ctx, func(t *loop.T) { r = newSearch(s, o).replay(t, saved) })
	return r, err
}

func (s *search) replay(t *loop.T, race *Race) (r Replayed) {
	saved, name := race.Schedule, race.Schedule.Last().Name
	result := s.run(t, s.Suite.Case(saved.Seed, saved.Plan()))
	if result == nil || !result.HasVerdict() {
		return r
	}
	test := result.Test(name)
	if test == nil || test.State == wire.Skipped {
		if result.Passed() && !slices.ContainsFunc(result.Tests, func(other *suite.TestRun) bool { return other.Failure != nil }) {
			r.Outcome = Absent
		}
		return r
	}
	s.maxOperations = maxGrowth*result.Operations + extraOperations
	if test.Failure != nil {
		a := s.analysisOf(t, saved, result)
		switch {
		case len(saved.Faults()) > 0 && a.testIn(a.run(saved.withoutFaults())).Failure != nil:
			return Replayed{Outcome: FailsAnyway, Failure: test.Failure, Schedule: saved}
		case !saved.hasErrors() || !a.judge().clearsController() || a.isCutShort:
			return Replayed{Outcome: Fails, Failure: test.Failure, Schedule: saved}
		}
		r.Other = test.Failure
	}
	r.Unapplied = saved.Unapplied(result)
	near := nearby(saved, result, len(r.Unapplied) > 0)
	var cases []loop.Case
	for _, n := range near {
		cases = append(cases, s.caseFor(t, s.Suite.Case(n.Seed, n.Plan())))
	}
	for i, ran := range t.Run(cases...) {
		if result = resultOf(t, ran); result == nil {
			return r
		}
		if test = result.Test(name); test == nil || !result.HasVerdict() {
			continue
		}
		if r.Nearby, r.Longest = r.Nearby+1, max(r.Longest, near[i].longestDelay()); test.Failure == nil {
			continue
		}
		a := s.analysisOf(t, near[i], result)
		switch v := a.judge(); {
		case a.isCutShort:
			return r
		case v.excuse != "":
		case a.race(v).ID == race.ID || v.class == race.Class && (len(r.Unapplied) > 0 || test.Failure.Place.File == race.Failure.Place.File):
			// A fix that does not work may still have changed the lines that the ID digests.
			r.Outcome, r.Failure, r.Schedule = FailsNearby, test.Failure, near[i]
			return r
		default:
			r.Other = test.Failure
		}
	}
	r.Outcome = Passes
	return r
}

// analysisOf returns the analysis of a schedule that needs no shrinking. Its last test has failed in the run r.
func (s *search) analysisOf(t *loop.T, schedule Schedule, r *suite.SuiteResult) *analysis {
	a := newAnalysis(t, s, &suspect{test: r.Test(schedule.Last().Name)})
	a.schedule, a.result, a.failing = schedule, r, a.suspect.test
	return a
}

// Unapplied returns the points of the faults that a run of the schedule has not come to.
func (s Schedule) Unapplied(r *suite.SuiteResult) (points []string) {
	for _, e := range s.Entries {
		for _, f := range e.Faults {
			if t := r.Test(e.Name); t == nil || !slices.Contains(t.Faults, f) {
				points = append(points, f.Point)
			}
		}
	}
	return points
}

// A saved fault is moved to that many similar operations: more if its own is gone.
const usualMoves, movesIfUnapplied = 3, 12

// nearby returns the schedules that resemble a saved one, whose run is r: with longer delays, with a write that keeps failing,
// with each fault at similar operations, and with other seeds if the schedule depends on chance.
func nearby(saved Schedule, r *suite.SuiteResult, isUnapplied bool) (all []Schedule) {
	add := func(s Schedule) { all = append(all, s) }
	waits := r.Test(saved.Last().Name).Waits
	long := limitsOf(waits).long
	longer := saved.withDelays(func(d time.Duration) time.Duration { return max(d, long) })
	if saved.totalDelay() > 0 && !isUnapplied {
		add(saved.withDelays(func(d time.Duration) time.Duration { return max(d, min(3*d, long)) }))
		add(longer)
		if _, longest, _ := Room(waits); len(saved.Faults()) == 1 && longest > long { // a sleep is no fix
			add(saved.withDelays(func(time.Duration) time.Duration { return longest }))
		}
	}
	if failed := last(r.Test(saved.Last().Name).Operations, func(o *suite.Operation) bool { return suite.IsError(o.Fault) }); failed != nil {
		again, point := saved, failed.Point // neither is a single retry
		for range maxFailedWrites - 1 {
			point.N++
			again = again.with(engine.Fault{Point: point.String(), Effect: failed.Fault.Effect})
		}
		add(again)
	}
	moves := usualMoves
	if isUnapplied {
		moves = movesIfUnapplied
	}
	for i, e := range longer.Entries {
		for k, f := range e.Faults[:min(len(e.Faults), maxShortened)] {
			others := similar(f, r.Test(e.Name))
			for _, o := range others[:min(len(others), moves)] {
				moved := slices.Clone(e.Faults)
				moved[k].Point = o.Point.String()
				add(longer.withFaults(i, moved))
			}
		}
	}
	if saved.Goroutines != 0 || len(saved.Faults()) == 0 {
		for i := uint64(1); i <= movesIfUnapplied; i++ {
			add(saved.reseeded(i))
		}
	}
	return all
}

// similar returns the other operations of a test, which may be nil, that could take a fault. They have the fault's sender
// and kind, and those that also have its name come first.
func similar(f engine.Fault, t *suite.TestRun) []*suite.Operation {
	if t == nil {
		return nil
	}
	hasName := func(o *suite.Operation) bool { return strings.HasPrefix(f.Point, o.Point.Name()+" #") }
	all := slices.DeleteFunc(filter(t.Operations, resembles(f)), hasFault)
	return append(filter(all, hasName), filter(all, func(o *suite.Operation) bool { return !hasName(o) })...)
}
