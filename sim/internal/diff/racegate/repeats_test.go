package racegate

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func delaying(points ...string) races.Schedule {
	entry := races.FaultedTest{Name: "test"}
	for _, point := range points {
		entry.Faults = append(entry.Faults, engine.Fault{Point: point, Delay: time.Second})
	}
	return races.Schedule{Entries: []races.FaultedTest{entry}}
}

// failingAfter returns a runner whose only test fails if it has a fault at one of some points of its suite.
func failingAfter(points map[*suite.BuiltSuite][]string) suite.CaseRunner {
	return func(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		test := &suite.TestRun{Test: wire.Test{Name: "test"}}
		for s, racing := range points {
			isRacing := func(point string) bool { return races.HasPoint(c.Plan.Faults["test"], point) }
			if c.Dir == s.Dir && slices.ContainsFunc(racing, isRacing) {
				test.Failure = &wire.FailedAssertion{}
			}
		}
		return &suite.SuiteResult{Tests: []*suite.TestRun{test}}, nil
	}
}

func TestTheFaultsOfAnOldRaceHideNoNewOne(t *testing.T) {
	const old, alsoOld, added, harmless = "a: create Secret #1", "a: create Pod #1", "a: create Service #1", "a: get Node #1"
	head, base := &suite.BuiltSuite{Dir: "head"}, &suite.BuiltSuite{Dir: "base"}
	j := &suiteJudge{gate: &gate{}, head: head, base: &earlierSuite{suite: base}}
	j.report = &races.SuiteReport{Races: []*races.Race{{Schedule: delaying(old)}}}
	j.options.Runner = failingAfter(map[*suite.BuiltSuite][]string{head: {old, alsoOld, added}, base: {old, alsoOld}})
	for name, c := range map[string]struct{ round, want []string }{
		"the old race":          {[]string{old, harmless}, nil},
		"another old race":      {[]string{old, alsoOld}, nil},
		"a new race":            {[]string{added}, []string{added}},
		"both races in a round": {[]string{old, added}, []string{added}},
	} {
		f := races.RoundFailure{Test: wire.Test{Name: "test"}, Failure: &wire.FailedAssertion{}, Schedule: delaying(c.round...)}
		s, err := newRepeatJudge(j).scheduleThatBasePasses(t.Context(), f)
		var got []string
		if s != nil {
			got = operationsOf(s.Faults())
		}
		if want := operationsOf(delaying(c.want...).Faults()); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: expected the faults %q, found %q and %v", name, want, got, err)
		}
	}
}

func TestAnotherGoroutineIsAnotherRaceUnlessItReplacesTheOldOne(t *testing.T) {
	stalling := func(activity string) *races.Race { return &races.Race{ID: "assertion", Stalled: []string{activity}} }
	for name, c := range map[string]struct {
		old        string
		activities []string
		want       bool
	}{
		"the same goroutine":  {"Now", []string{"Now", "Later"}, true},
		"a further goroutine": {"Later", []string{"Now", "Later"}, false},
		"a renamed function":  {"Later", []string{"Now"}, true},
	} {
		pair := racePair{race: stalling("Now"), activities: c.activities}
		if got := pair.isSame(stalling(c.old), true); got != c.want {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}

func TestWhichTestsCountAsChanged(t *testing.T) {
	edits := specs.TestEdits{ChangesCode: true, Tests: []specs.DeclaredTest{
		{Title: "TestKept"}, {Title: "TestEdited", IsEdited: true},
		{Title: "TestRenamed", IsEdited: true, IsRenamed: true}, {Title: "reads a/b", IsSpec: true, IsEdited: true},
	}}
	for name, want := range map[string]bool{
		"TestKept/case":     false,
		"TestRenamed/case":  false,
		"TestEdited":        true,
		"A store reads a/b": true,
		"TestEdited/case":   true,
		"A library's spec":  true,
	} {
		if got := isChangedTest(name, edits); got != want {
			t.Errorf("%s: expected %v, found %v", name, want, got)
		}
	}
	edits.ChangesHeaders = true
	if !isChangedTest("TestKept", edits) {
		t.Error("expected that a build constraint may have hidden a test in the base")
	}
}

// An edit of a shared helper makes every test an edited one, and one old race may fail all of them.
func TestAnEditedTestOfAnOldRaceCostsTwoRunsAndMustBeCompared(t *testing.T) {
	const old, tests = "a: create Secret #1", 30
	for name, c := range map[string]struct {
		runTakes   time.Duration
		isEdited   bool
		hasVerdict bool
	}{
		"quick runs":                 {time.Second, true, true},
		"slow runs":                  {time.Minute, true, false},
		"slow runs of earlier tests": {time.Minute, false, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			j := &suiteJudge{gate: &gate{}, head: &suite.BuiltSuite{}, base: &earlierSuite{suite: &suite.BuiltSuite{}}, note: func(string) {}}
			j.limits.For = 2 * time.Minute
			j.edits.ChangesCode = c.isEdited
			j.origins = map[string]findings.RaceOrigin{"old": {Kind: findings.Inherited}}
			j.report = &races.SuiteReport{Races: []*races.Race{{ID: "old", Schedule: delaying(old)}}}
			for i := range tests {
				f := races.RoundFailure{Test: wire.Test{Name: strconv.Itoa(i)}, Failure: &wire.FailedAssertion{}, Schedule: delaying(old)}
				f.Schedule.Entries[0].Name = f.Test.Name
				j.report.Failures = append(j.report.Failures, f)
			}
			runs := 0
			j.options.Runner = func(_ context.Context, run suite.Invocation) (*suite.SuiteResult, error) {
				runs++
				time.Sleep(c.runTakes)
				test := &suite.TestRun{Test: wire.Test{Name: run.Plan.Until}}
				if len(run.Plan.Faults[test.Name]) > 0 {
					test.Failure = &wire.FailedAssertion{}
				}
				return &suite.SuiteResult{Tests: []*suite.TestRun{test}}, nil
			}
			began := time.Now()
			if err := newRepeatJudge(j).judgeRepeats(t.Context()); err != nil {
				t.Fatal(err)
			}
			if hasVerdict := j.report.NoVerdict == ""; hasVerdict != c.hasVerdict {
				t.Errorf("%s: expected %v for a verdict, found %q", name, c.hasVerdict, j.report.NoVerdict)
			}
			if took := time.Since(began); runs > 2*tests || took > j.limits.For+2*c.runTakes {
				t.Errorf("%s: expected at most %d runs within the limit, found %d in %v", name, 2*tests, runs, took)
			}
		})
	}
}

func TestABaseThatFailsWithoutFaultsSharesNoFailure(t *testing.T) {
	j := &suiteJudge{gate: &gate{}, head: &suite.BuiltSuite{}, base: &earlierSuite{suite: &suite.BuiltSuite{}}}
	j.options.Runner = func(context.Context, suite.Invocation) (*suite.SuiteResult, error) {
		return &suite.SuiteResult{Tests: []*suite.TestRun{{Test: wire.Test{Name: "test"}, Failure: &wire.FailedAssertion{}}}}, nil
	}
	f := races.RoundFailure{Test: wire.Test{Name: "test"}, Failure: &wire.FailedAssertion{}, Schedule: delaying("a: create Pod #1")}
	if isShared, err := newRepeatJudge(j).failsBase(t.Context(), f, f.Schedule); isShared || err != nil {
		t.Errorf("expected no shared failure, found %v and %v", isShared, err)
	}
}
