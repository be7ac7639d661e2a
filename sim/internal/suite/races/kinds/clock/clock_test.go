package clock

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestClockTrialsBeginWithTheTestsOwnReadings(t *testing.T) {
	adjacent := racestest.ReadingAt("code.go", 2, time.Second)
	adjacent.MayRepeat = true
	test := racestest.ReadingTest("TestA", racestest.ReadingAt("code.go", 1, 0), adjacent, racestest.ReadingAt("code.go", 9, time.Minute), racestest.ReadingAt("a_test.go", 1, 5*time.Millisecond))
	created := []engine.Change{{Type: engine.Added}}
	test.Operations = []*suite.Operation{{Point: engine.Point{Verb: "create"}, Origin: &wire.Origin{}, At: 3 * time.Millisecond, Changes: created}}
	var got []string
	for _, trial := range clockTrialsOf(test, map[wire.StackLine]bool{}) {
		f := trial.schedule()[0]
		got = append(got, f.Point+", "+f.Delay.String())
	}
	racestest.ExpectEqual(t, "trials", got, []string{
		"clock: second ends after reading in a_test.go #1, 7ms",
		"clock: stands still before reading in code.go #2, 1µs",
		"clock: second ends after the start #1, 3.5ms",
		"clock: day ends after reading in a_test.go #1, 7ms",
		"clock: second ends after reading in code.go #1, 2ms",
		"clock: second ends after reading in code.go #9, 1m0.002s",
		"clock: day ends after reading in code.go #1, 2ms",
	})
}

func TestASecondFirstEndsBetweenTwoCreatesOfOneKind(t *testing.T) {
	test := &suite.TestRun{}
	for i, kind := range []string{"Namespace", "Secret", "Service", "Role", "Pod", "Pod", "Job", "Lease", "Node"} {
		test.Operations = append(test.Operations, &suite.Operation{
			Point: engine.Point{Process: wire.ActorTest, Verb: "create", Kind: kind}, Origin: &wire.Origin{Actor: wire.ActorTest},
			At: time.Duration(i+1) * 10 * time.Millisecond, Changes: []engine.Change{{Type: engine.Added}},
		})
	}
	var leads []string
	for _, trial := range stampBoundaries(test) {
		leads = append(leads, trial.faults[0].Length.String())
	}
	racestest.ExpectEqual(t, "leads", leads, []string{"50.5ms", "10.5ms", "20.5ms", "30.5ms", "70.5ms", "80.5ms", "90.5ms"})
}

func TestTheLeadOfABoundaryIsNoDelay(t *testing.T) {
	boundary := suite.FaultOfClock(boundaryAfter(racestest.ReadingAt("a_test.go", 1, time.Minute), wire.DayEnds))
	s := races.Schedule{Entries: []races.FaultedTest{{Name: "TestA", Faults: fault.Schedule{boundary}}}}
	racestest.ExpectEqual(t, "total delay", s.TotalDelay(), 0)
	racestest.ExpectEqual(t, "after other delays", s.WithDelays(func(time.Duration) time.Duration { return time.Hour }).Faults()[0].Delay, boundary.Delay)
}

func TestASavedBoundaryIsAimedAnew(t *testing.T) {
	saved := suite.FaultOfClock(boundaryAfter(racestest.ReadingAt("code.go", 1, 0), wire.MinuteEnds))
	edited := racestest.ReadingTest("TestA", racestest.ReadingAt("a_test.go", 1, 0), racestest.ReadingAt("code.go", 1, 50*time.Millisecond))
	var got []string
	for _, s := range similarClockFaults(races.Schedule{Entries: []races.FaultedTest{{Name: "TestA", Faults: fault.Schedule{saved}}}}, &suite.SuiteResult{Tests: []*suite.TestRun{edited}}) {
		got = append(got, s.Faults()[0].Point+", "+s.Faults()[0].Delay.String())
	}
	racestest.ExpectEqual(t, "similar schedules", got, []string{
		"clock: minute ends after reading in code.go #1, 52ms",
		"clock: minute ends after reading in a_test.go #1, 2ms",
	})
}
