package request

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A scripted operation has a line of its own, unless another has the same sender and verb, and is executed when it is raised.
type scripted struct {
	ms int
	// sender is wire.ActorTest, or the queue of a controller.
	sender, verb, kind string
}

func runOf(name string, script ...scripted) *suite.TestRun {
	test := &suite.TestRun{Test: wire.Test{Name: name}, State: wire.Passed}
	counts := map[engine.Point]int{}
	origins := map[string]*wire.Origin{}
	for _, s := range script {
		line := s.sender + " " + s.verb + " " + s.kind
		if origins[line] == nil {
			origins[line] = &wire.Origin{Actor: wire.ActorTest, Stack: []wire.StackLine{{File: line}}}
		}
		at := time.Duration(s.ms) * time.Millisecond
		o := &suite.Operation{Object: engine.Ref{Kind: s.kind, Name: "web"}, Origin: origins[line], Raised: at, At: at}
		if s.sender != wire.ActorTest {
			o.Actor = wire.ActorController
			o.Queue = s.sender
			o.Reconciles = s.verb != engine.VerbDeliver
		}
		o.Point = engine.Point{Process: o.Actor, Verb: s.verb, Kind: s.kind}
		counts[o.Point]++
		o.Point.N = counts[o.Point]
		if o.IsWrite() {
			o.Changes = []engine.Change{{Ref: o.Object}}
		}
		test.Operations = append(test.Operations, o)
	}
	return test
}

const (
	byTest  = wire.ActorTest
	deliver = engine.VerbDeliver
	read    = suite.VerbRead
)

func TestWhichOperationsCanRace(t *testing.T) {
	for name, c := range map[string]struct {
		script []scripted
		want   []string
	}{
		"an event and a cached read":           {[]scripted{{1, "", deliver, "Pod"}, {5, "a", read, "Pod"}}, []string{"deliver Pod #1 < read"}},
		"an event and the reconcile it starts": {[]scripted{{1, "", deliver, "Pod"}, {1, "a", read, "Pod"}}, nil},
		"an event and a read from the server":  {[]scripted{{1, "", deliver, "Pod"}, {5, "a", "get", "Pod"}}, nil},
		"an event and a much later read":       {[]scripted{{1, "", deliver, "Pod"}, {900, "a", read, "Pod"}}, nil},
		"an event and a read of another kind":  {[]scripted{{1, "", deliver, "Pod"}, {5, "a", read, "Node"}}, nil},
		"a write and a read of the test":       {[]scripted{{1, "a", "create", "Pod"}, {5, byTest, "get", "Pod"}}, []string{"create Pod #1 < get"}},
		"a write and the poll that awaits it":  {[]scripted{{1, byTest, "get", "Pod"}, {2, "a", "create", "Pod"}, {99, byTest, "get", "Pod"}}, nil},
		"a poll that could end between two writes": {
			[]scripted{{1, byTest, "get", "Pod"}, {2, "a", "create", "Pod"}, {3, "a", "patch", "Pod"}, {99, byTest, "get", "Pod"}}, []string{"patch Pod #1 < get"},
		},
		"a read of the test and a write":   {[]scripted{{1, byTest, "get", "Pod"}, {5, "a", "patch", "Pod"}}, []string{"get Pod #1 < patch"}},
		"a write and the test's update":    {[]scripted{{1, "a", "patch", "Pod"}, {5, byTest, "update", "Pod"}}, []string{"patch Pod #1 < update"}},
		"the writes of two controllers":    {[]scripted{{1, "a", "patch", "Pod"}, {5, "b", "update", "Pod"}}, []string{"patch Pod #1 < update"}},
		"two writes of one controller":     {[]scripted{{1, "a", "patch", "Pod"}, {5, "a", "update", "Pod"}}, nil},
		"an event and two reads of a line": {[]scripted{{1, "", deliver, "Pod"}, {5, "a", read, "Pod"}, {6, "a", read, "Pod"}}, []string{"deliver Pod #1 < read"}},
	} {
		var got []string
		for _, o := range predict(runOf("", c.script...).Operations, planning.UsualDelay) {
			for _, later := range o.overtakers {
				got = append(got, o.Point.Action()+" #1 < "+later.Point.Verb)
			}
		}
		racestest.ExpectEqual(t, name, got, c.want)
	}
}

func plannerOf(tests ...*suite.TestRun) *RequestPlanner {
	p := newRequestPlanner(&planning.SearchedSuite{MayFailWrites: true, HasSpecs: true})
	for _, test := range tests {
		p.searched.Tests = append(p.searched.Tests, &planning.SearchedTest{Name: test.Name})
		p.Add(test, new(suite.SuiteResult))
	}
	p.ChooseTrials()
	return p
}

func hasPlace(trials []trial, place string) bool {
	return slices.ContainsFunc(trials, func(t trial) bool { return t.place == place })
}

func TestAPairIsPlannedInTheCheapestTestAndIsSpareInTheOthers(t *testing.T) {
	pair := []scripted{{1, "a", "create", "Pod"}, {2, "", deliver, "Pod"}, {5, "a", read, "Pod"}}
	costly := slices.Concat(pair, slices.Repeat([]scripted{{9, "a", "get", "Node"}}, maxRepeats), slices.Repeat([]scripted{{9, "a", "list", "Node"}}, maxRepeats))
	p := plannerOf(runOf("costly", costly...), runOf("cheap", pair...))
	const stale = "stale cache of Pod"
	racestest.ExpectEqual(t, "planned in the cheap test", hasPlace(p.tests["cheap"].Untried, stale), true)
	racestest.ExpectEqual(t, "spare in the costly test", hasPlace(p.tests["costly"].Spare, stale), true)
	racestest.ExpectEqual(t, "the costly test keeps its broad trial", hasPlace(p.tests["costly"].Untried, "slow controller"), true)
	racestest.ExpectEqual(t, "a read that changes nothing is planned", hasPlace(p.tests["costly"].Untried, "late controller: get Node"), false)
}

func TestASlowControllerStrikesOnlyTheWritesThatItHolds(t *testing.T) {
	var script []scripted
	for i, kind := range []string{"A", "B", "C", "D", "E", "F"} {
		script = append(script, scripted{i, "a", "create", kind})
	}
	alone := runOf("", script...)
	alone.Waits.ShortestLimit = time.Minute
	planned := plannerOf(alone).tests[""].Untried
	racestest.ExpectEqual(t, "a trial for the fifth write", hasPlace(planned, "late controller: create E"), false)
	racestest.ExpectEqual(t, "a trial for the write beyond the allowance", hasPlace(planned, "late controller: create F"), true)
	planned = plannerOf(runOf("", script[0], scripted{1, "b", "create", "B"})).tests[""].Untried
	racestest.ExpectEqual(t, "a trial for a write beside another controller", hasPlace(planned, "late controller: create A"), true)
}

func TestOnlyIndependentTrialsShareARound(t *testing.T) {
	for name, c := range map[string]struct {
		script []scripted
		places []string
		rounds int
	}{
		"two caches in one step": {[]scripted{{1, "", deliver, "A"}, {2, "", deliver, "B"}}, []string{"stale cache of A", "stale cache of B"}, 2},
		"two caches in two steps": {
			[]scripted{{1, "", deliver, "A"}, {250, byTest, "create", "B"}, {251, "", deliver, "B"}}, []string{"stale cache of A", "stale cache of B"}, 1,
		},
		"a test that does not wait between its writes": {
			[]scripted{{1, "", deliver, "A"}, {2, byTest, "create", "B"}, {3, "", deliver, "B"}}, []string{"stale cache of A", "stale cache of B"}, 2,
		},
		"two writes of one controller": {[]scripted{{1, "a", "create", "A"}, {2, "a", "create", "B"}}, []string{"late controller: create A", "late controller: create B"}, 1},
		"writes of two controllers":    {[]scripted{{1, "a", "create", "A"}, {2, "b", "create", "B"}}, []string{"late controller: create A", "late controller: create B"}, 2},
	} {
		s := surveyOf(runOf("", c.script...), new(planning.SearchedSuite))
		rounds := 0
		for left := slices.DeleteFunc(s.trials(), func(t trial) bool { return !slices.Contains(c.places, t.place) }); len(left) > 0; rounds++ {
			_, left = s.divide(left)
		}
		racestest.ExpectEqual(t, name, rounds, c.rounds)
	}
}

func TestALineThatOnlyAFaultReachesGetsASequel(t *testing.T) {
	usual := scripted{1, "a", "create", "Pod"}
	p := plannerOf(runOf("", usual))
	faulted := runOf("", usual, scripted{2, "a", "delete", "Claim"})
	failure := refusal
	failure.Point = faulted.Operations[0].Point.String()
	faulted.Faults = append(faulted.Faults, failure)
	p.Observe(faulted)
	_, isEarly := p.sequels.take("")
	racestest.ExpectEqual(t, "a sequel before the release", isEarly, false)
	p.ReleaseSequels()
	count := len(p.sequels.released[""])
	failsBoth := func(sequel trial) bool {
		rule := p.tests[""].dealt(sequel).rule()
		return suite.IsError(rule(faulted.Operations[0])) && suite.IsError(rule(faulted.Operations[1]))
	}
	racestest.ExpectEqual(t, "a sequel fails the create, and then the delete that undoes it", slices.ContainsFunc(p.sequels.released[""], failsBoth), true)
	p.Observe(faulted)
	p.ReleaseSequels()
	racestest.ExpectEqual(t, "sequels after an equal run", len(p.sequels.released[""]), count)
}

func TestTheTrialsNearAChangeGoFirst(t *testing.T) {
	const changed = "a create B"
	p := newRequestPlanner(&planning.SearchedSuite{MayFailWrites: true, Changed: []races.ChangedLines{{File: changed, First: 3, Last: 4}}})
	s := surveyOf(runOf("", scripted{1, "a", "create", "A"}, scripted{2, "a", "create", "B"}), p.searched)
	errors := slices.DeleteFunc(s.trials(), func(t trial) bool { return !strings.HasPrefix(t.place, "outage") })
	next, _ := p.deal(s, errors)
	racestest.ExpectEqual(t, "the first outage is at the changed line", strings.Contains(next[0].place, changed), true)
}

func TestAFailureLeavesTheLaterTrialsOfItsPackInTheRound(t *testing.T) {
	test := runOf("", scripted{1, "", deliver, "A"}, scripted{250, byTest, "create", "B"}, scripted{251, "", deliver, "B"})
	p := plannerOf(test)
	p.tests[""].Untried = slices.DeleteFunc(p.tests[""].Untried, func(t trial) bool { return !strings.HasPrefix(t.place, "stale cache") })
	r := p.Fill(planning.SearchRound{Number: 1, Plan: &suite.FaultPlan{Rules: map[string]suite.Rule{}}, Covers: map[string][]planning.TrialKey{}})
	first, last := test.Operations[0], test.Operations[2]
	racestest.ExpectEqual(t, "the first event is late", r.Plan.Rules[""](first).Delay > 0, true)
	test.Failure = new(wire.FailedAssertion)
	racestest.ExpectEqual(t, "tried and left trials", []int{len(r.TakeTried(test)), r.TrialCount()}, []int{1, 1})
	racestest.ExpectEqual(t, "late events in the next run", []bool{r.Plan.Rules[""](first).Delay > 0, r.Plan.Rules[""](last).Delay > 0}, []bool{false, true})
	racestest.ExpectEqual(t, "tried and left trials after that run", []int{len(r.TakeTried(test)), r.TrialCount()}, []int{1, 0})
}
