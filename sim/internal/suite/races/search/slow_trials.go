package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/stall"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A slowTrial delays one request, watch event or goroutine beyond the limits of its test.
type slowTrial struct {
	test  string
	fault engine.Fault
	// usual is the delay that the rounds allow themselves in that test.
	usual time.Duration
	rank  slowRank
}

// A slowRank says how likely the reported line is to wait for an operation. The likeliest is the lowest.
type slowRank int

const (
	awaitedAtLine    slowRank = iota // the reported line makes the request, or reads its object next
	beforeLine                       // it comes between the test's last write and a read of the reported line
	awaitedElsewhere                 // another line of the test reads its object next
	inOwnCode                        // a controller's write or event, or a goroutine of the code under test
	unrelated
)

func (t slowTrial) plan(tests []string) *suite.FaultPlan {
	p := &suite.FaultPlan{Faults: map[string]fault.Schedule{t.test: {t.fault}}, KeepsPassed: true}
	p.Tests = tests
	return p
}

// slowTrialsOf returns the trials for the goal's test and its subtests. Within a rank the last operation of a test comes
// first, because its delay cannot make an earlier wait time out.
func slowTrialsOf(reference *suite.SuiteResult, goal *races.ReportedFailure) (all []slowTrial) {
	for _, test := range reference.Tests {
		if test.Failure != nil || !races.IsWithin(test.Test, goal.TestName()) {
			continue
		}
		usual := planning.LimitsOf(test.Waits).Long
		if test.Sync != nil {
			usual = stall.StallLimitsOf(test, reference).Long
		}
		delay := delayBeyondLimits(test, reference)
		add := func(point string, rank slowRank) {
			all = append(all, slowTrial{test: test.Name, fault: engine.Fault{Point: point, Delay: delay}, usual: usual, rank: rank})
		}
		if len(test.Operations) > 0 {
			slowOperations(test.Operations, goal, add)
		} else if test.Sync != nil {
			slowGoroutines(test.Sync.Places, add)
		}
	}
	slices.SortStableFunc(all, func(a, b slowTrial) int { return cmp.Compare(a.rank, b.rank) })
	return all
}

// A slow operation takes at least minSlowDelay, which outlasts most limits that have no timer, such as the steps of a
// back-off. It outlasts no limit above maxOutlastedLimit, or else its test might count as hung.
const minSlowDelay, maxOutlastedLimit = 30 * time.Second, 5 * time.Minute

// delayBeyondLimits returns a delay that outlasts the time limits of a test and of the tests around it.
func delayBeyondLimits(test *suite.TestRun, r *suite.SuiteResult) time.Duration {
	limits := []time.Duration{test.Waits.ShortestLimit}
	for _, other := range r.Tests {
		if other.Sync == nil || !test.IsWithin(other.Name) {
			continue
		}
		for _, timer := range other.Sync.Timers {
			if stall.IsTimeLimit(timer) {
				limits = append(limits, timer.Length)
			}
		}
	}
	delay := minSlowDelay
	for _, limit := range limits {
		if limit <= maxOutlastedLimit {
			delay = max(delay, limit*6/5)
		}
	}
	return delay
}

// slowOperations adds the requests and events of a test, the last one first.
func slowOperations(all []*suite.Operation, goal *races.ReportedFailure, add func(point string, rank slowRank)) {
	// reads holds the test's reads from the current operation to the test's next write, with one for each line and object.
	var reads []*suite.Operation
	for _, o := range slices.Backward(all) {
		isRepeat := slices.ContainsFunc(reads, func(later *suite.Operation) bool { return later.Origin == o.Origin && later.Object == o.Object })
		if o.Point.Verb != suite.VerbRead && o.Point.Object != suite.Leftover && !isRepeat {
			add(o.Point.String(), rankBefore(reads, o, goal))
		}
		switch {
		case runquery.IsTestWrite(o):
			reads = nil
		case runquery.IsTestRead(o) && !isRepeat:
			reads = append(reads, o)
		}
	}
}

// rankBefore returns the rank of an operation that some reads of the test follow.
func rankBefore(reads []*suite.Operation, o *suite.Operation, goal *races.ReportedFailure) slowRank {
	if o.ByTest() && goal.HasLine(o.Stack) {
		return awaitedAtLine
	}
	changesObject := o.IsEvent() || runquery.IsControllerWrite(o)
	if !changesObject {
		return unrelated
	}
	rank := inOwnCode
	for _, read := range reads {
		isAwaited := runquery.MayBeSameObject(read.Object, o.Object)
		isReported := goal.HasLine(read.Stack)
		switch {
		case isAwaited && isReported:
			return awaitedAtLine
		case isReported:
			rank = min(rank, beforeLine)
		case isAwaited:
			rank = min(rank, awaitedElsewhere)
		}
	}
	return rank
}

// slowGoroutines adds the last and the first visit of each place. The test's own goroutine cannot give up while it stalls.
func slowGoroutines(places []wire.SurveyedPlace, add func(point string, rank slowRank)) {
	for _, p := range slices.Backward(places) {
		holdsTest := p.OnTest && p.Verb != wire.SyncStart
		if holdsTest || p.IsLeftover || len(p.Visits) == 0 {
			continue
		}
		rank := unrelated
		if runquery.InCodeUnderTest(p.Stack) {
			rank = inOwnCode
		}
		for _, n := range slices.Compact([]int{p.Visits[len(p.Visits)-1].N, p.Visits[0].N}) {
			add(wire.SyncPoint{Name: p.Name, N: n}.String(), rank)
		}
	}
}
