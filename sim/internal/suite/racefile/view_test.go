package racefile

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const markup = "<img src=x> \"quoted\" \x1b[2J"

// polling returns a race, and a run in which its test polls ten times after a predecessor and a test of set-up.
func polling() (*races.Race, *suite.SuiteResult) {
	line := []wire.StackLine{{File: "a_test.go", Line: 7}}
	get := func(n int, at time.Duration) *suite.Operation {
		point := engine.Point{Process: wire.ActorTest, Verb: "get", Kind: "Pod", N: n}
		return &suite.Operation{Point: point, Origin: &wire.Origin{Actor: wire.ActorTest, Stack: line}, Raised: at, At: at, Status: 404}
	}
	failing := &suite.TestRun{Test: wire.Test{Name: markup}, Start: 3, End: 20, Failure: &wire.FailedAssertion{Message: markup, Place: line[0], Stack: line}}
	for i := range 10 {
		failing.Operations = append(failing.Operations, get(i+1, time.Duration(4+i)))
	}
	race := &races.Race{ID: "0123abcd", Failure: *failing.Failure, Sides: []races.RaceSide{{Text: "the test gets Pod", Stack: line, Test: markup, Point: "test: get Pod #10"}}}
	race.Schedule.Entries = []races.FaultedTest{{Name: "earlier"}, {Name: markup}}
	return race, &suite.SuiteResult{Elapsed: 20, Tests: []*suite.TestRun{
		{Test: wire.Test{Name: "BeforeSuite", Kind: wire.SuiteNode}, State: wire.Passed, End: 1},
		{Test: wire.Test{Name: "earlier"}, State: wire.Passed, Start: 1, End: 3, Operations: []*suite.Operation{get(1, 2)}}, failing,
	}}
}

func pollingView(t *testing.T) *View {
	race, run := polling()
	v, err := NewView(&suite.BuiltSuite{}, race, run)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestRowsHavePredecessorsAndFoldPolling(t *testing.T) {
	v := pollingView(t)
	var got []string
	for _, r := range v.Rows {
		got = append(got, strings.TrimPrefix(r.Name().String(), "test: "))
	}
	if want := []string{"begin #1", "get Pod #1", "end #1", "begin #2", "get Pod #1", "get Pod #10", "end #2"}; !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	if first, last := v.Rows[4], v.Rows[5]; first.repeats != 8 || last.Side != 1 {
		t.Errorf("got %d repeats and side %d, want 8 and 1", first.repeats, last.Side)
	}
}

func TestSidesAreFoundByTestAndPoint(t *testing.T) {
	race, run := polling()
	race.Sides = []races.RaceSide{{Test: markup, Point: "test: get Pod #1"}, {Text: "never sent"}, {Text: "the test fails", Stack: race.Failure.Stack}}
	v, err := NewView(&suite.BuiltSuite{}, race, run)
	if err != nil {
		t.Fatal(err)
	}
	if earlier, own, end := v.Rows[1].Side, v.Rows[4].Side, v.Rows[len(v.Rows)-1].Side; earlier != 0 || own != 1 || end != 3 {
		t.Errorf("got the sides %d, %d and %d, want 0, 1 and 3", earlier, own, end)
	}
}

func TestAdviceIsNotShownAsAFailedTest(t *testing.T) {
	race, run := polling()
	race.Advice = "hot loop"
	v, err := NewView(&suite.BuiltSuite{}, race, run)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := v.Print(&text, timeline.Options{}); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(text.String(), "failed") || !strings.Contains(text.String(), "advice: hot loop") {
		t.Errorf("want advice instead of a failure, got:\n%s", &text)
	}
}

func TestSpecTextsStayText(t *testing.T) {
	v := pollingView(t)
	var terminal, html strings.Builder
	if err := v.Print(&terminal, timeline.Options{}); err != nil || strings.Contains(terminal.String(), "\x1b") || strings.Count(terminal.String(), "<img") != 2 {
		t.Errorf("want the name and the message without escapes, got %v:\n%q", err, &terminal)
	}
	if err := page.Write(&html, []page.Run{v.PageRun()}, page.Options{}); err != nil || strings.Contains(html.String(), "<img") || !strings.Contains(html.String(), "&lt;img") {
		t.Errorf("want the name as text on the page: %v", err)
	}
}

func TestAFailureThatDoesNotRepeatIsNondeterministic(t *testing.T) {
	v := pollingView(t)
	err := v.Repeat(t.Context(), func(context.Context, suite.Invocation) (*suite.SuiteResult, error) {
		return &suite.SuiteResult{Hash: 1}, nil
	}, 1)
	if got := v.Result().Status; err != nil || got != report.Nondeterministic {
		t.Errorf("got the status %q and the error %v", got, err)
	}
}

func TestATestThatDoesNotRunIsExplained(t *testing.T) {
	for want, failure := range map[string]*wire.FailedAssertion{"renamed or removed": nil, `"BeforeSuite" fails before it with "no CRDs"`: {Message: "no CRDs\nmore"}} {
		race, run := polling()
		run.Tests, run.Tests[0].Failure = run.Tests[:1], failure
		if _, err := NewView(&suite.BuiltSuite{}, race, run); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestACachedReadSaysThatItFindsNothing(t *testing.T) {
	for op, want := range map[string]string{
		"Pod a/web":                     "a/web: from the cache",
		"Pod a/web" + wire.FoundNothing: "a/web: not found in the cache",
		"Pod a/" + wire.FoundNothing:    "a: none in the cache",
	} {
		read := &suite.Operation{Point: engine.Point{Verb: suite.VerbRead}, Origin: &wire.Origin{}, At: 1}
		read.Object, read.FindsNothing = suite.ParseCacheRead(op)
		if step := stepOf(read); step.Point.Object+": "+step.Outcome != want {
			t.Errorf("%s: got %+v, want %q", op, step, want)
		}
	}
}
