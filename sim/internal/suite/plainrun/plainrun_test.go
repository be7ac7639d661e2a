package plainrun

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// suiteWithTests returns the run of a package in which the tests fail whose names contain "Bad".
func suiteWithTests(folder string, names ...string) *TracedSuite {
	var r suite.SuiteResult
	for _, name := range names {
		test := wire.Test{Kind: wire.GoTest, Name: name}
		if strings.Contains(name, "Bad") {
			r.Failures = append(r.Failures, suite.FailedTest{Test: test})
		} else {
			r.Successes = append(r.Successes, test)
		}
	}
	s := &TracedSuite{BuiltSuite: suite.BuiltSuite{Dir: "/m/" + folder, Module: suite.Module{Dir: "/m"}}}
	s.SetResult(&r)
	return s
}

func commandWithSuites(all ...*TracedSuite) *TracedCommand {
	return &TracedCommand{Trace: "0123abcd", Suites: all}
}

func TestATestOfATraceIsChosenByName(t *testing.T) {
	c := commandWithSuites(suiteWithTests("a", "TestOne", "TestOneMore", "TestBoth"), suiteWithTests("b", "TestBoth", "TestBad", "TestBad"))
	for name, want := range map[string]string{"": "./b TestBad", "Bad": "./b TestBad", "TestOne": "./a TestOne", "./b TestBoth": "./b TestBoth"} {
		if got, err := c.Choose(name); err != nil || got.Suite.Package()+" "+got.Name != want {
			t.Errorf("%q: got %v and %v, want %s", name, got, err, want)
		}
	}
	for name, want := range map[string]string{"TestBoth": "pass  --test './a TestBoth'", "One": "found 2", "None": "fail  --test TestBad"} {
		if _, err := c.Choose(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", name, err, want)
		}
	}
}

func TestASubtestIsChosenAsItsSourceNamesIt(t *testing.T) {
	c := commandWithSuites(suiteWithTests("a", "TestOne/no_pod", "TestOne/no_pod_yet"))
	for name, want := range map[string]string{"TestOne/no pod": "TestOne/no_pod", "pod yet": "TestOne/no_pod_yet"} {
		if got, err := c.Choose(name); err != nil || got.Name != want {
			t.Errorf("%q: got %v and %v, want %s", name, got, err, want)
		}
	}
}

func TestAnIncompleteTraceIsDamaged(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for _, text := range []string{"{}", "null", `{"Trace": "0123abcd", "Suites": [null]}`} {
		if err := diskcache.SaveTestRun("0123abcd-0.json", []byte(text)); err != nil {
			t.Fatal(err)
		}
		if _, err := Find("0123abcd"); err == nil || !strings.Contains(err.Error(), "damaged") {
			t.Errorf("%s: got %v, want an error about a damaged file", text, err)
		}
	}
}

func TestAnAbandonedRepetitionChangesNoVerdict(t *testing.T) {
	abandon := func(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		return &suite.SuiteResult{Ending: suite.Abandoned, Detail: "too many steps", Tests: []*suite.TestRun{{Test: c.Control[0], State: wire.Running}}}, nil
	}
	for name, want := range map[string]string{"TestOne": report.Pass, "TestBad": report.Fail} {
		got := commandWithSuites(suiteWithTests("a", name)).Runs(t.Context(), abandon, true)[0]
		if got.Verdict != want || got.Status != "" || !strings.Contains(got.Detail, "too many steps") {
			t.Errorf("%s: got %+v, want the verdict %s and the reason", name, got.Result, want)
		}
	}
}

func TestATraceIsStoredWithoutVariables(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	s := suiteWithTests("a", "TestOne")
	s.Env = []string{"TOKEN=secret"}
	if err := commandWithSuites(s).Remember(); err != nil {
		t.Fatal(err)
	}
	found, err := Find("0123abcd")
	if err != nil || found == nil {
		t.Fatalf("got %v and %v, want the command", found, err)
	}
	if got := found.Suites[0]; got.Env != nil || got.Tests[0].Name != "TestOne" {
		t.Errorf("got %+v, want the test and no variables", got)
	}
}

func TestReportsKeepThePlainVerdictsAndFewTimelines(t *testing.T) {
	var names []string
	for i := range 12 {
		names = append(names, fmt.Sprint("TestBad", i))
	}
	onlyTheFirstPasses := func(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if !slices.Equal(c.Plan.Shown, names[:10]) {
			t.Errorf("the repetition records %q, want the first ten failures", c.Plan.Shown)
		}
		r := &suite.SuiteResult{Tests: []*suite.TestRun{{Test: c.Control[0], State: wire.Passed}}}
		for _, test := range c.Control[1:] {
			r.Tests = append(r.Tests, &suite.TestRun{Test: test, State: wire.Failed, Failure: &wire.FailedAssertion{Message: "wrong"}})
		}
		return r, nil
	}
	runs := commandWithSuites(suiteWithTests("a", "TestOne"), suiteWithTests("b", names...)).Runs(t.Context(), onlyTheFirstPasses, true)
	if first := runs[0]; first.Verdict != report.Fail || !strings.Contains(first.Detail, "passes in this repetition") {
		t.Errorf("a failure that does not repeat has the result %+v", first.Result)
	}
	if runs[9].Record == nil || runs[10].Record != nil || runs[11].Checks[0].Message != "wrong" || !runs[12].Green() {
		t.Errorf("got %+v, want a timeline, two messages and a pass", runs[9:])
	}
}

func TestAReportRepeatsNoSuiteThatStartsPrograms(t *testing.T) {
	s := suiteWithTests("a", "TestBad")
	s.SetResult(&suite.SuiteResult{Remarks: []wire.Remark{{Kind: wire.StartedProgram, Subject: "docker"}}})
	repeat := func(context.Context, suite.Invocation) (*suite.SuiteResult, error) {
		t.Error("the suite runs again")
		return &suite.SuiteResult{}, nil
	}
	got := commandWithSuites(s).Runs(t.Context(), repeat, true)[0]
	if got.Verdict != report.Fail || !strings.Contains(got.Detail, "starts programs (docker)") {
		t.Errorf("got %+v, want the failure and the reason", got.Result)
	}
}
