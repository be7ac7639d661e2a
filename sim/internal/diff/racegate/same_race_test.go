package racegate

import (
	"context"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// creating returns a suite whose only test creates a Secret at each line of its code that has the word Create.
func creating(t *testing.T, file, code string) (*suite.BuiltSuite, *suite.TestRun) {
	dir := testfiles.New(t, map[string]string{file: code})
	test := &suite.TestRun{Test: wire.Test{Name: "test"}}
	for i, line := range strings.Split(code, "\n") {
		if strings.Contains(line, "Create") {
			point := engine.Point{Verb: "create", Kind: "Secret", N: len(test.Operations) + 1}
			test.Operations = append(test.Operations, &suite.Operation{Point: point, Origin: &wire.Origin{Stack: []wire.StackLine{{File: file, Line: i + 1}}}})
		}
	}
	return &suite.BuiltSuite{Dir: dir, Module: suite.Module{Dir: dir}}, test
}

// failingAt returns the race of an error at the nth request of a test. All such races have one ID, as those of equal lines may.
func failingAt(test *suite.TestRun, n int) seenRace {
	o := test.Operations[n-1]
	entry := races.FaultedTest{Name: test.Name, Faults: fault.Schedule{{Point: o.Point.String(), Effect: fault.Status(500)}}}
	race := &races.Race{ID: "id", Test: test.Test, Schedule: races.Schedule{Entries: []races.FaultedTest{entry}}}
	return seenRace{race, []faultSite{{codePlace: placeOfOperation(o), isError: true}}}
}

func TestAnErrorIsOldOnlyAtTheLineThatTheChangeMapsToItsOwn(t *testing.T) {
	const tls = "_ = r.Create(ctx, secret(req.Name, tls))\n"
	const login = "_ = r.Create(ctx, secret(req.Name, login))\n"
	for name, c := range map[string]struct {
		before, after, file string
		// want holds the number of the base's request for each request of the working tree, or 0 for a new one.
		want []int
	}{
		"a second line":                  {tls, login + tls, "c.go", []int{0, 1}},
		"an equal second line":           {"a\n" + tls, "a\n" + tls + "b\n" + tls, "c.go", []int{1, 0}},
		"an edited line":                 {tls, "s := secret(req.Name, tls)\n_ = r.Create(ctx, s)\n", "c.go", []int{1}},
		"an edited line and a new one":   {tls, strings.ReplaceAll(login+tls, "req", "request"), "c.go", []int{0, 1}},
		"two equal lines, both edited":   {tls + tls, login + login, "c.go", []int{1, 2}},
		"another file and a second line": {tls, login + tls, "moved.go", []int{0, 1}},
	} {
		base, before := creating(t, "c.go", c.before)
		head, after := creating(t, c.file, c.after)
		j := &suiteJudge{gate: &gate{}, head: head, log: newRunLog()}
		j.options.Runner = func(_ context.Context, run suite.Invocation) (*suite.SuiteResult, error) {
			return &suite.SuiteResult{Tests: []*suite.TestRun{map[string]*suite.TestRun{base.Dir: before, head.Dir: after}[run.Dir]}}, nil
		}
		for i, want := range c.want {
			pair := racePair{race: failingAt(after, i+1), earlier: &earlierSuite{suite: base, lines: newLineMap(base.Module, head.Module)}}
			for n := 1; n <= len(before.Operations); n++ {
				old, err := j.relate(t.Context(), pair, failingAt(before, n))
				old.hasSameSchedule = true
				if got := pair.isSame(old); err != nil || got != (n == want) {
					t.Errorf("%s: request %d and the base's request %d: expected %v, found %v and %v", name, i+1, n, n == want, got, err)
				}
			}
		}
	}
}

func TestEachGoroutineOfAFunctionHasAPlaceOfItsOwn(t *testing.T) {
	const code = `package p
func Open() {
	go load()
	go load()
	group.Go(func() {
		load()
		load()
	})
}
func load() { lock() }
`
	module := suite.Module{Dir: testfiles.New(t, map[string]string{"p.go": code, "p_test.go": ""})}
	at := func(line int) wire.StackLine { return wire.StackLine{File: "p.go", Line: line} }
	test := wire.StackLine{File: "p_test.go", Line: 1}
	library := wire.StackLine{File: "sync/waitgroup.go", Line: 1}
	for name, c := range map[string]struct {
		place wire.SyncPlace
		want  int
	}{
		"the start of the first":   {wire.SyncPlace{Verb: wire.SyncStart, Stack: []wire.StackLine{at(3), test}}, 3},
		"a lock of the first":      {wire.SyncPlace{Stack: []wire.StackLine{at(10)}, Creator: at(3)}, 3},
		"a lock of the second":     {wire.SyncPlace{Stack: []wire.StackLine{at(10)}, Creator: at(4)}, 4},
		"a start by the first":     {wire.SyncPlace{Verb: wire.SyncStart, Stack: []wire.StackLine{at(10)}, Creator: at(3)}, 10},
		"a lock within a group":    {wire.SyncPlace{Stack: []wire.StackLine{at(10), at(7)}, Creator: library}, 5},
		"the test in the code":     {wire.SyncPlace{Stack: []wire.StackLine{at(4), test}}, 2},
		"the test in its own file": {wire.SyncPlace{Stack: []wire.StackLine{test}}, 0},
	} {
		got := 0
		if p := placeOfGoroutine(module, &c.place); p.action == runsGoroutine {
			got = p.lines[0].Line
		}
		if got != c.want {
			t.Errorf("%s: expected the line %d, found %d", name, c.want, got)
		}
	}
}

func TestAGoroutineOfAHelperIsOldOnlyForAnOldCaller(t *testing.T) {
	module := func(code string) suite.Module {
		return suite.Module{Dir: testfiles.New(t, map[string]string{"p.go": code})}
	}
	lines := newLineMap(module("go work()\nlater(a)\n"), module("go work()\nlater(a)\nlater(b)\n"))
	goroutine := func(numbers ...int) codePlace {
		p := codePlace{action: runsGoroutine}
		for _, line := range numbers {
			p.lines = append(p.lines, wire.StackLine{File: "p.go", Line: line})
		}
		return p
	}
	for name, c := range map[string]struct {
		inBase, inHead codePlace
		want           bool
	}{
		"the old start":                   {goroutine(1, 2), goroutine(1, 2), true},
		"the new start":                   {goroutine(1, 2), goroutine(1, 3), false},
		"the old start and a later point": {goroutine(1), goroutine(1, 2), true},
		"the new start and a later point": {goroutine(1), goroutine(1, 3), false},
		"a later point and the old start": {goroutine(1, 2), goroutine(1), true},
	} {
		if got := lines.keepsPlace(c.inBase, c.inHead); got != c.want {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}
