package races

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

func readingAt(file string, n int, sinceStart time.Duration) wire.SurveyedReading {
	place := wire.SyncPlace{Verb: wire.ReadsClock, Name: "reading in " + file, Line: wire.StackLine{File: file}}
	return wire.SurveyedReading{SyncVisit: wire.SyncVisit{SyncPlace: place, N: n}, SinceStart: sinceStart}
}

func readingTest(name string, readings ...wire.SurveyedReading) *suite.TestRun {
	test := surveyedTest(name)
	test.Sync.Readings = readings
	return test
}

func TestClockTrialsBeginWithTheTestsOwnReadings(t *testing.T) {
	adjacent := readingAt("code.go", 2, time.Second)
	adjacent.MayRepeat = true
	test := readingTest("TestA", readingAt("code.go", 1, 0), adjacent, readingAt("code.go", 9, time.Minute), readingAt("a_test.go", 1, 5*time.Millisecond))
	created := []engine.Change{{Type: engine.Added}}
	test.Operations = []*suite.Operation{{Point: engine.Point{Verb: "create"}, At: 3 * time.Millisecond, Changes: created}}
	var got []string
	for _, trial := range clockTrialsOf(test, map[wire.StackLine]bool{}) {
		f := trial.schedule()[0]
		got = append(got, f.Point+", "+f.Delay.String())
	}
	expectEqual(t, "trials", got, []string{
		"clock: second ends after reading in a_test.go #1, 7ms",
		"clock: stands still before reading in code.go #2, 1µs",
		"clock: second ends after the start #1, 3.5ms",
		"clock: day ends after reading in a_test.go #1, 7ms",
		"clock: second ends after reading in code.go #1, 2ms",
		"clock: second ends after reading in code.go #9, 1m0.002s",
		"clock: day ends after reading in code.go #1, 2ms",
	})
}

func TestARoundEndsOneDayAndSparesTheSubtestsOfAParent(t *testing.T) {
	subtest := readingTest("TestA/sub", readingAt("sub_test.go", 1, 0))
	subtest.Parents = []string{"TestA"}
	s := searchAfter(readingTest("TestA", readingAt("a_test.go", 1, 0)), subtest, readingTest("TestB", readingAt("b_test.go", 1, 0)))
	dealt := 0
	for range 2 * chanceInterval {
		r := s.rounds.next()
		days := 0
		for _, faults := range r.plan.Faults {
			if point, _ := wire.ParseClockPoint(faults[0].Point); point.Event == wire.DayEnds {
				days++
			}
		}
		hasBoth := len(r.plan.Faults["TestA"]) > 0 && len(r.plan.Faults[subtest.Name]) > 0
		if days > 1 || hasBoth {
			t.Errorf("round %d has the faults %v", r.number, r.plan.Faults)
		}
		dealt += len(r.plan.Faults)
	}
	expectEqual(t, "trials", dealt, s.ClockTrials)
	expectEqual(t, "rounds left", s.rounds.left(), 0)
}

func TestTheLeadOfABoundaryIsNoDelay(t *testing.T) {
	boundary := suite.FaultOfClock(boundaryAfter(readingAt("a_test.go", 1, time.Minute), wire.DayEnds))
	s := Schedule{Entries: []FaultedTest{{Name: "TestA", Faults: fault.Schedule{boundary}}}}
	expectEqual(t, "total delay", s.totalDelay(), 0)
	expectEqual(t, "after other delays", s.withDelays(func(time.Duration) time.Duration { return time.Hour }).Faults()[0].Delay, boundary.Delay)
}

func TestASavedBoundaryIsAimedAnew(t *testing.T) {
	saved := suite.FaultOfClock(boundaryAfter(readingAt("code.go", 1, 0), wire.MinuteEnds))
	edited := readingTest("TestA", readingAt("a_test.go", 1, 0), readingAt("code.go", 1, 50*time.Millisecond))
	var got []string
	for _, s := range similarClockFaults(Schedule{Entries: []FaultedTest{{"TestA", fault.Schedule{saved}}}}, &suite.SuiteResult{Tests: []*suite.TestRun{edited}}) {
		got = append(got, s.Faults()[0].Point+", "+s.Faults()[0].Delay.String())
	}
	expectEqual(t, "similar schedules", got, []string{
		"clock: minute ends after reading in code.go #1, 52ms",
		"clock: minute ends after reading in a_test.go #1, 2ms",
	})
}
