package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func mixedModel(t *testing.T) *model {
	return newModel(t, modelSpec{"sound", soundSpec}, modelSpec{"hasty", hastySpec}, modelSpec{"hasty too", hastySpec},
		modelSpec{"another helper", awaits("Service", 0)}, modelSpec{"swallows", swallowingController})
}

func testsOf(all []races.Failed) (names []string) {
	for _, f := range all {
		names = append(names, f.Test.Name)
	}
	return names
}

func TestEachCauseIsOneRaceAndBugsComeFirst(t *testing.T) {
	announced := 0
	r := mixedModel(t).search(Options{Budget: ampleBudget, Found: func(*suite.BuiltSuite, *races.Race) { announced++ }})
	var got []string
	for _, race := range r.Races {
		got = append(got, fmt.Sprint(race.Class, " in ", race.Cause.Function, " fails ", 1+len(race.Also)))
	}
	slices.Sort(got[min(1, len(got)):])
	racestest.ExpectEqual(t, "races", got, []string{"controller in tryService fails 1", "test in expectSecret fails 2", "test in expectService fails 1"})
	racestest.ExpectEqual(t, "calls of Found", announced, 3)
	racestest.ExpectEqual(t, "rounds", r.Rounds, ampleBudget)
	racestest.ExpectEqual(t, "trials that have run", r.Trials[races.OfRequests].Tried, r.Trials[races.OfRequests].Planned)
	racestest.ExpectEqual(t, "unexplained failures", testsOf(slices.Concat(r.Unsettled, r.Unrepeatable, r.Broken)), nil)
}

func TestAFailureCostsLaterSpecsNoTrial(t *testing.T) {
	m := mixedModel(t)
	m.failsFast = true
	r := m.search(Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "trials that have run", r.Trials[races.OfRequests].Tried, r.Trials[races.OfRequests].Planned)
	racestest.ExpectEqual(t, "races", len(r.Races), 3)
}

func TestARaceHasItsSmallestSchedule(t *testing.T) {
	race := newModel(t, modelSpec{"before", soundSpec}, modelSpec{"hasty", hastySpec}, modelSpec{"after", soundSpec}).onlyRace()
	racestest.ExpectEqual(t, "tests", race.Schedule.Plan().Tests, []string{"hasty"})
	if f := race.Schedule.Faults(); len(f) != 1 || f[0].Point != "controller: create Secret #1" || f[0].Delay <= modelInterval || f[0].Delay > modelInterval*3/2 {
		t.Errorf("want the create of the Secret to be little more than %v late, got %v", modelInterval, f)
	}
	var sides []string
	for _, side := range race.Sides {
		sides = append(sides, side.Stack[0].Function)
	}
	racestest.ExpectEqual(t, "sides", sides, []string{"expectSecret", "createSecret"})
}

func TestARaceKeepsOnlyThePredecessorThatItNeeds(t *testing.T) {
	race := newModel(t, modelSpec{"victim", failsAfter("untidy")}, modelSpec{"a", soundSpec}, modelSpec{"untidy", soundSpec}, modelSpec{"b", soundSpec}).onlyRace()
	racestest.ExpectEqual(t, "tests", race.Schedule.Plan().Tests, []string{"untidy", "victim"})
	racestest.ExpectEqual(t, "faults", len(race.Schedule.Faults()), 0)
	racestest.ExpectEqual(t, "class", race.Class, races.TestRace)
}

// The last spec passes alone, and fails at its usual line after only "opens". That failure is not the one to shrink to.
func TestLeavingOutAStepIsNoRace(t *testing.T) {
	m := newModel(t, modelSpec{"opens", soundSpec}, modelSpec{"closes", soundSpec}, modelSpec{"checks", func(p *play) {
		opens, closes := p.earlier.Test("opens"), p.earlier.Test("closes")
		if p.order(); opens != nil && (closes == nil || len(closes.Faults) > 0) {
			p.fail("expectCalls")
		}
	}})
	found := m.search(Options{Budget: 3}).Races
	if len(found) == 0 {
		t.Fatal("want a race, got none")
	}
	for _, race := range found {
		racestest.ExpectEqual(t, "tests", race.Schedule.Plan().Tests, []string{"opens", "closes", "checks"})
		racestest.ExpectEqual(t, "faults", len(race.Schedule.Faults()), 1)
	}
}

func TestARaceKeepsItsOrderOfGoroutines(t *testing.T) {
	race := newModel(t, modelSpec{"spec", func(p *play) {
		if p.order(); p.plan.Goroutines%3 == 1 {
			p.fail("expectCalls")
		}
	}}).onlyRace()
	if race.Schedule.Goroutines%3 != 1 || len(race.Schedule.Faults()) > 0 || race.Class == races.ControllerBug {
		t.Errorf("want only an order of goroutines, and no blame for the controller, got %+v", race)
	}
}

func TestIDsSurviveMovedLinesAndOtherSpecs(t *testing.T) {
	for name, body := range map[string]func(*play){"a race of the test": hastySpec, "a bug": swallowingController} {
		before := newModel(t, modelSpec{"spec", body}).onlyRace()
		edited := newModel(t, modelSpec{"new", soundSpec}, modelSpec{"renamed", body}).withLinesOnTop("// A comment.", "")
		edited.Seed = 7
		after := edited.onlyRace()
		racestest.ExpectEqual(t, "line of "+name, after.Cause.Line, before.Cause.Line+2)
		racestest.ExpectEqual(t, "ID of "+name, after.ID, before.ID)
	}
}

func TestFaultsStayWithinTheTimeLimitOfASpec(t *testing.T) {
	for _, limit := range []time.Duration{300 * time.Millisecond, time.Second, time.Minute} {
		r := newModel(t, modelSpec{"chain", func(p *play) {
			write, reply := p.ensure("Secret", p.order())
			for range 10 {
				write, reply = p.ensure("Secret", reply)
			}
			p.expect(write, limit)
		}}).search(Options{Budget: 3 * ampleBudget})
		racestest.ExpectEqual(t, "searched", r.Searched, []string{"chain"})
		racestest.ExpectEqual(t, fmt.Sprint("races with a limit of ", limit), r.Races, nil)
	}
}

func TestFailuresThatAreNoRaces(t *testing.T) {
	m := newModel(t, modelSpec{"counts", countingSpec}, modelSpec{"broken", brokenSpec})
	r := m.search(Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "races", r.Races, nil)
	racestest.ExpectEqual(t, "excused", testsOf(r.Excused), []string{"counts"})
	racestest.ExpectEqual(t, "broken", testsOf(r.Broken), []string{"broken"})
	racestest.ExpectEqual(t, "searched", r.Searched, []string{"counts"})

	runs := 0
	r = newModel(t, modelSpec{"fails once", func(p *play) {
		p.order()
		if runs++; runs == 2 {
			p.fail("expectCalls")
		}
	}}).search(Options{Budget: 5})
	racestest.ExpectEqual(t, "races", r.Races, nil)
	racestest.ExpectEqual(t, "unrepeatable", testsOf(r.Unrepeatable), []string{"fails once"})
}

func TestTheNumberOfJobsChangesNoRace(t *testing.T) {
	m := mixedModel(t)
	want := m.search(Options{Budget: 30}).Races
	for _, jobs := range []int{1, 2, 8} {
		racestest.ExpectEqual(t, fmt.Sprint("races of ", jobs, " jobs"), m.search(Options{Budget: 30, Jobs: jobs}).Races, want)
	}
}

func TestShardsDivideTheRounds(t *testing.T) {
	const budget = 40
	specs := []modelSpec{{"a", soundSpec}, {"b", awaits("Service", time.Second)}}
	whole := newModel(t, specs...)
	whole.search(Options{Budget: budget})
	racestest.ExpectEqual(t, "rounds", len(whole.schedules()), budget)
	for _, shards := range []int{3, budget + 1} {
		parts := newModel(t, specs...)
		for i := range shards {
			parts.search(Options{Budget: budget, Shard: i + 1, Shards: shards})
		}
		racestest.ExpectEqual(t, fmt.Sprint("rounds of ", shards, " shards"), parts.schedules(), whole.schedules())
	}
}

func TestEachSuiteGetsTheBudget(t *testing.T) {
	sound, hasty := newModel(t, modelSpec{"spec", soundSpec}), newModel(t, modelSpec{"spec", hastySpec})
	reports, err := Run(t.Context(), []*suite.BuiltSuite{sound.BuiltSuite, hasty.BuiltSuite}, Options{Jobs: 2, Budget: 9, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		return map[string]*model{sound.Dir: sound, hasty.Dir: hasty}[c.Dir].run(ctx, c)
	}})
	if err != nil {
		t.Fatal(err)
	}
	racestest.ExpectEqual(t, "rounds", []int{reports[0].Rounds, reports[1].Rounds}, []int{9, 9})
	racestest.ExpectEqual(t, "races", []int{len(reports[0].Races), len(reports[1].Races)}, []int{0, 1})
}

func TestASearchForAReportedFailure(t *testing.T) {
	for name, c := range map[string]struct {
		body func(*play)
		want [][]string
	}{
		"a delay":                     {hastySpec, [][]string{{"reported"}}},
		"a predecessor":               {failsAfter("untidy"), [][]string{{"untidy", "reported"}}},
		"an error that envtest lacks": {swallowingController, nil},
	} {
		m := newModel(t, modelSpec{"reported", c.body}, modelSpec{"untidy", soundSpec}, modelSpec{"other", awaits("Service", 0)})
		r := m.search(Options{Budget: ampleBudget, Goal: &races.ReportedFailure{Tests: []string{"reported"}, Matches: func(*wire.FailedAssertion) bool { return true }}})
		var got [][]string
		for _, race := range r.Races {
			got = append(got, race.Schedule.Plan().Tests)
		}
		racestest.ExpectEqual(t, name+": tests of the races", got, c.want)
		racestest.ExpectEqual(t, name+": the search ends early", r.Rounds < ampleBudget, c.want != nil)
	}
}

func ends(r suite.SuiteResult) suite.CaseRunner {
	return func(context.Context, suite.Invocation) (*suite.SuiteResult, error) { return &r, nil }
}

func TestASuiteThatCannotBeSearched(t *testing.T) {
	m := newModel(t)
	for want, result := range map[string]suite.SuiteResult{"a busy loop": {Ending: suite.Hung, Detail: "a busy loop"}, "exit code 2": {Ending: suite.Crashed, ExitCode: 2}, "exit code 1": {ExitCode: 1}} {
		if r := m.search(Options{Budget: 5, Run: ends(result)}); !strings.Contains(r.NoVerdict, want) || r.Rounds > 0 {
			t.Errorf("want no rounds and no verdict because of %s, got %+v", want, r)
		}
	}
	missing := errors.New("no binary")
	_, err := Run(t.Context(), []*suite.BuiltSuite{m.BuiltSuite}, Options{Jobs: 1, Run: func(context.Context, suite.Invocation) (*suite.SuiteResult, error) { return nil, missing }})
	if !errors.Is(err, missing) {
		t.Errorf("got the error %v, want %v", err, missing)
	}
}

// interrupted returns a suite.CaseRunner that ends a context after some runs, and abandons all later ones.
func (m *model) interrupted(after int) (context.Context, suite.CaseRunner) {
	ctx, cancel := context.WithCancel(m.t.Context())
	m.t.Cleanup(cancel)
	return ctx, func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if after--; after >= 0 {
			return m.run(ctx, c)
		}
		cancel()
		return &suite.SuiteResult{Ending: suite.Interrupted}, nil
	}
}

func TestAnInterruptNeitherLosesNorMisjudgesAFailure(t *testing.T) {
	for runs := range 40 {
		m := newModel(t, modelSpec{"hasty", hastySpec}, modelSpec{"counts", countingSpec})
		ctx, run := m.interrupted(runs)
		reports, _ := Run(ctx, []*suite.BuiltSuite{m.BuiltSuite}, Options{Jobs: 1, Run: run})
		r := reports[0]
		hasFailed := slices.ContainsFunc(m.rounds[:r.Rounds], func(round *suite.SuiteResult) bool { return round.Test("hasty").Failure != nil })
		if hasFailed && len(r.Races)+len(r.Unsettled) == 0 || len(r.Unrepeatable) > 0 || runs == 0 && r.NoVerdict == "" {
			t.Errorf("after %d runs, the report hides how far the search has come: %+v", runs, r)
		}
		for _, race := range r.Races {
			if race.Test.Name != "hasty" || race.Class != races.TestRace && !race.IsUnfinished {
				t.Errorf("after %d runs, want only the race of the test, which may be unfinished, got %+v", runs, race)
			}
		}
	}
}

func TestSpecsThatPassAtALaterAttempt(t *testing.T) {
	search := func(body func(*play)) []int {
		r := newModel(t, modelSpec{"spec", func(p *play) {
			body(p)
			if p.Failure != nil && p.plan.Until == "" {
				p.finish()
				p.State = wire.Passed
				p.FailedAttempt = new(*p.TestRun)
				p.Failure = nil
			}
		}}).search(Options{Budget: ampleBudget})
		return []int{len(r.Broken), len(r.Retried), min(len(r.Excused), 1), len(r.Races)}
	}
	racestest.ExpectEqual(t, "a spec that always needs a retry", search(brokenSpec), []int{0, 1, 0, 0})
	racestest.ExpectEqual(t, "a race of the test", search(hastySpec), []int{0, 0, 0, 1})
	racestest.ExpectEqual(t, "a bug of the controller", search(swallowingController), []int{0, 0, 0, 1})
}
