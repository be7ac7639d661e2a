package search

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// timeoutGoal returns the report of a timeout in a model's function.
func timeoutGoal(function string) *races.ReportedFailure {
	hasMessage := func(f *wire.FailedAssertion) bool { return f.Message == function+" fails" }
	return &races.ReportedFailure{Tests: []string{"spec"}, Matches: hasMessage, ShowsTimeout: hasMessage}
}

func onlyTimeout(t *testing.T, r *races.SuiteReport) *races.Race {
	t.Helper()
	if len(r.Races) != 1 || !r.Races[0].IsTimeout {
		t.Fatalf("want one timeout, got %+v", r)
	}
	return r.Races[0]
}

func TestAReportedTimeoutNamesTheSlowOperation(t *testing.T) {
	m := newModel(t, modelSpec{"spec", soundSpec})
	r := m.search(Options{Goal: timeoutGoal("expectSecret")}) // the search must end by itself
	race := onlyTimeout(t, r)
	racestest.ExpectEqual(t, "trigger", race.Trigger, []string{"the request of a controller to create Secret web is 5.1s late"})
	racestest.ExpectEqual(t, "class", race.ClassText(), "timeout")
	if r.Trials[races.OfRequests].Tried < r.Trials[races.OfRequests].Planned || r.Rounds < fairRounds+randomRounds {
		t.Errorf("the search has ended after %d rounds, with %d of %d trials", r.Rounds, r.Trials[races.OfRequests].Tried, r.Trials[races.OfRequests].Planned)
	}

	parallel := m.search(Options{Goal: timeoutGoal("expectSecret"), Jobs: 4})
	racestest.ExpectEqual(t, "the finding with four jobs", onlyTimeout(t, parallel), race)
	racestest.ExpectEqual(t, "rounds with four jobs", parallel.Rounds, r.Rounds)
	onlyTimeout(t, m.search(Options{Goal: timeoutGoal("expectSecret"), Budget: 2}))
}

func TestOnlyAReportedTimeoutGetsASlowOperation(t *testing.T) {
	otherMessage := timeoutGoal("expectSecret")
	otherMessage.ShowsTimeout = func(*wire.FailedAssertion) bool { return false }
	onlyName := timeoutGoal("expectSecret")
	onlyName.ShowsTimeout = nil
	for name, goal := range map[string]*races.ReportedFailure{
		"no report": nil, "only a name": onlyName, "another message": otherMessage, "another line": timeoutGoal("expectService"),
	} {
		r := newModel(t, modelSpec{"spec", soundSpec}).search(Options{Goal: goal, Budget: ampleBudget})
		if len(r.Races)+len(r.Unsettled)+len(r.Excused) > 0 {
			t.Errorf("%s: got %+v", name, r)
		}
	}
}

func TestARaceDisplacesATimeout(t *testing.T) {
	const unluckySeed = 1 + fairRounds + randomRounds/2
	m := newModel(t)
	m.specs = []modelSpec{{"spec", func(p *play) {
		write, _ := p.ensure("Secret", p.order())
		if p.plan.Goroutines >= unluckySeed { // the controller misses its event in an order that only a late round has
			write.At += time.Hour
		}
		p.expect(write, 5*time.Second)
	}}}
	r := m.search(Options{Goal: timeoutGoal("expectSecret")})
	if len(r.Races) != 1 || r.Races[0].IsTimeout || r.Races[0].First <= fairRounds+1 {
		t.Errorf("want one race of a late round, got %+v", r.Races)
	}
}

func TestADelayFarBelowTheLimitIsNoTimeout(t *testing.T) {
	const window = 2 * time.Second
	losesLateWrites := func(p *play) {
		write, _ := p.ensure("Secret", p.order())
		if write.Fault.Delay > window {
			write.At += time.Hour
		}
		p.expect(write, 10*time.Second)
	}
	r := newModel(t, modelSpec{"spec", losesLateWrites}).search(Options{Goal: timeoutGoal("expectSecret"), Budget: ampleBudget})
	if len(r.Races) != 1 || r.Races[0].IsTimeout || r.Races[0].Schedule.LongestDelay() > window*11/10 {
		t.Errorf("want one race with a delay of about %v, got %+v", window, r.Races)
	}
}

func TestSlowTrialsBeginWithWhatTheReportedLineAwaits(t *testing.T) {
	m := newModel(t, modelSpec{"spec", func(p *play) {
		soundSpec(p)
		awaits("Service", time.Minute)(p)
	}})
	reference, _ := m.run(t.Context(), m.Case(m.Seed, races.Schedule{Entries: []races.FaultedTest{{Name: "spec"}}}.Plan()))
	for function, want := range map[string][]string{
		"expectSecret": {"test: get Secret #1", "controller: create Secret #1", "controller: create Service #1"},
		"no line":      {"controller: create Service #1", "controller: create Secret #1", "test: get Service #1"},
	} {
		goal := timeoutGoal(function)
		goal.IsAtLine = func(stack []wire.StackLine) bool {
			return slices.ContainsFunc(stack, func(f wire.StackLine) bool { return f.Function == function })
		}
		var points []string
		for _, trial := range slowTrialsOf(reference, goal)[:len(want)] {
			points = append(points, trial.fault.Point)
			racestest.ExpectEqual(t, "delay", trial.fault.Delay, 72*time.Second)
		}
		racestest.ExpectEqual(t, function, points, want)
	}
}

func TestReplayOfATimeout(t *testing.T) {
	saved := onlyTimeout(t, newModel(t, modelSpec{"spec", soundSpec}).search(Options{Goal: timeoutGoal("expectSecret")}))
	for name, c := range map[string]struct {
		after func(*play)
		want  similar.ReplayStatus
	}{
		"the same limit":           {soundSpec, similar.Fails},
		"a slightly longer limit":  {awaits("Secret", 5500*time.Millisecond), similar.FailsNearby},
		"twice the limit":          {awaits("Secret", 10*time.Second), similar.Passes},
		"the operation has gone":   {awaits("Service", 5*time.Second), similar.Untested},
		"the test fails by itself": {brokenSpec, similar.FailsAnyway},
	} {
		m := newModel(t, modelSpec{"spec", c.after})
		r, err := replay.Run(t.Context(), m.BuiltSuite, saved, m.run, 1)
		if err != nil {
			t.Fatal(err)
		}
		racestest.ExpectEqual(t, name, r.Outcome, c.want)
	}
}
