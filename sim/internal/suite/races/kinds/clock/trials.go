package clock

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A clockTrial is what one round does to the clock of one test: one boundary, or some equal readings.
type clockTrial struct {
	planning.TrialKey
	faults []wire.ClockFault
	// rank puts the trials that find most before the others.
	rank int
}

// The ranks of clock trials.
const (
	rankReadingOfTest = iota // a second ends after a reading in a test file
	rankStamps               // readings are equal, or a second ends between two timestamps of the API server
	rankDayOfTest
	rankReadingOfCode
	rankDayOfCode
)

const (
	// boundaryMargin is the least by which a reading precedes its boundary, so that a few more readings before it do no harm.
	boundaryMargin = time.Millisecond
	// coarseResolution is that of the clock on macOS.
	coarseResolution = time.Microsecond
	// maxStamps is how many of a test's first creates and deletes get a boundary, how many of its last, and how many tiedCreates.
	maxStamps = 3
	// maxEqualReadings is how many readings one trial makes equal to their predecessors. Shrinking that many takes about five runs.
	maxEqualReadings = 8
)

// clockTrialsOf returns the trials of a surveyed test, the most promising first. A day ends only once at each line of the
// suite, because a round can give that fault to only one test. hasDay holds the lines that have such a trial, and gains more.
func clockTrialsOf(test *suite.TestRun, hasDay map[wire.StackLine]bool) []clockTrial {
	if test.Sync == nil {
		return nil
	}
	all := slices.Concat(equalReadings(test.Sync.Readings), stampBoundaries(test))
	for _, r := range firstAndLastOfLines(test.Sync.Readings) {
		second, day := rankReadingOfCode, rankDayOfCode
		if r.Line.InTestFile() {
			second, day = rankReadingOfTest, rankDayOfTest
		}
		all = append(all, clockTrial{faults: []wire.ClockFault{boundaryAfter(r, wire.SecondEnds)}, rank: second})
		if !hasDay[r.Line] {
			hasDay[r.Line] = true
			all = append(all, clockTrial{faults: []wire.ClockFault{boundaryAfter(r, wire.DayEnds)}, rank: day})
		}
	}
	slices.SortStableFunc(all, func(a, b clockTrial) int { return a.rank - b.rank })
	return all
}

// firstAndLastOfLines returns the first reading of each line and its last one, in the order of their times.
func firstAndLastOfLines(readings []wire.SurveyedReading) (kept []wire.SurveyedReading) {
	readings = slices.Clone(readings)
	slices.SortStableFunc(readings, func(a, b wire.SurveyedReading) int { return cmp.Compare(a.SinceStart, b.SinceStart) })
	lastOf := map[wire.StackLine]int{}
	for i, r := range readings {
		lastOf[r.Line] = i
	}
	isSeen := map[wire.StackLine]bool{}
	for i, r := range readings {
		if !isSeen[r.Line] || lastOf[r.Line] == i {
			kept = append(kept, r)
		}
		isSeen[r.Line] = true
	}
	return kept
}

func boundaryAfter(r wire.SurveyedReading, event wire.ClockEvent) wire.ClockFault {
	lead := r.SinceStart.Round(time.Millisecond) + 2*boundaryMargin
	return wire.ClockFault{ClockPoint: wire.ClockPoint{Event: event, Reading: r.Point()}, Length: lead}
}

// equalReadings returns the trials that together make each line's reading equal to the one before it, where the two are adjacent.
func equalReadings(readings []wire.SurveyedReading) (all []clockTrial) {
	var faults []wire.ClockFault
	isCovered := map[wire.StackLine]bool{}
	for _, r := range readings {
		if r.MayRepeat && !isCovered[r.Line] {
			isCovered[r.Line] = true
			faults = append(faults, wire.ClockFault{ClockPoint: wire.ClockPoint{Event: wire.StandsStill, Reading: r.Point()}, Length: coarseResolution})
		}
	}
	for some := range slices.Chunk(faults, maxEqualReadings) {
		all = append(all, clockTrial{faults: some, rank: rankStamps})
	}
	return all
}

// stampBoundaries returns the trials in which a second ends just after the API server has given an object a timestamp.
func stampBoundaries(test *suite.TestRun) (all []clockTrial) {
	stamps := runquery.Filter(test.Operations, func(o *suite.Operation) bool {
		isStamped := o.Point.Verb == "create" || o.Point.Verb == "delete"
		return isStamped && runquery.ChangesState(o)
	})
	tied := tiedCreates(stamps)
	stamps = slices.CompactFunc(stamps, func(a, b *suite.Operation) bool { return a.At == b.At })
	if len(stamps) > 2*maxStamps {
		stamps = slices.Delete(stamps, maxStamps, len(stamps)-maxStamps)
	}
	stamps = slices.DeleteFunc(stamps, func(o *suite.Operation) bool { return slices.Contains(tied, o) })
	for _, o := range slices.Concat(tied, stamps) {
		point := wire.ClockPoint{Event: wire.SecondEnds, Reading: wire.TestStart}
		lead := (o.At - test.Start + boundaryMargin/2).Round(time.Microsecond)
		all = append(all, clockTrial{faults: []wire.ClockFault{{ClockPoint: point, Length: lead}}, rank: rankStamps})
	}
	return all
}

// tiedCreates returns the first of the test's creates that another of the same kind follows within a second. Such objects
// usually get the same timestamp, on which the test or an order by age may depend.
func tiedCreates(stamps []*suite.Operation) (tied []*suite.Operation) {
	creates := runquery.Filter(stamps, func(o *suite.Operation) bool { return o.Point.Verb == "create" && o.ByTest() })
	for i, o := range creates {
		isTiedWith := func(later *suite.Operation) bool {
			gap := later.At - o.At
			return later.Point.Kind == o.Point.Kind && gap > 0 && gap < time.Second
		}
		if len(tied) < maxStamps && slices.ContainsFunc(creates[i+1:], isTiedWith) {
			tied = append(tied, o)
		}
	}
	return tied
}

func (t clockTrial) endsDay() bool { return t.faults[0].Event == wire.DayEnds }

func (t clockTrial) schedule() (all fault.Schedule) {
	for _, f := range t.faults {
		all = append(all, suite.FaultOfClock(f))
	}
	return all
}

func countDays(trials []clockTrial) (count int) {
	for _, t := range trials {
		if t.endsDay() {
			count++
		}
	}
	return count
}
