package version

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// write returns the nth write of an actor with a verb. Its time is n milliseconds.
func write(actor, verb string, n int, stack ...wire.StackLine) *suite.Operation {
	change := engine.Change{Type: engine.Modified}
	if verb == "create" {
		change.Type = engine.Added
	}
	return &suite.Operation{
		Point: engine.Point{Process: actor, Verb: verb, Kind: "Pod", N: n}, Object: engine.Ref{Kind: "Pod"}, Raised: time.Duration(n) * time.Millisecond,
		Origin: &wire.Origin{Actor: actor, Stack: stack}, Changes: []engine.Change{change},
	}
}

func testWith(name string, operations ...*suite.Operation) *suite.TestRun {
	return &suite.TestRun{Test: wire.Test{Name: name}, Operations: operations, End: time.Second}
}

func TestDigitsPrecedeTheWritesOfATestAndTheFirstReactions(t *testing.T) {
	test := testWith("edits", write(wire.ActorTest, "create", 1), write(wire.ActorController, "update", 1), write(wire.ActorController, "update", 2),
		write(wire.ActorTest, "patch", 1))
	beforeReaction := suite.DigitBefore("controller: update Pod #1")
	want := []fault.Schedule{{beforeReaction, suite.DigitBefore("test: patch Pod #1")}, {beforeReaction}}
	racestest.ExpectEqual(t, "trials", trialsOf(test), want)
	test.Operations = test.Operations[:3]
	racestest.ExpectEqual(t, "trials without a later write of the test", trialsOf(test), []fault.Schedule{{beforeReaction}})
}

func TestTheSourceDecidesWhichTestsGetDigits(t *testing.T) {
	dir := t.TempDir()
	testfiles.Write(t, filepath.Join(dir, "silent/a_test.go"), "package silent\nfunc TestA() {\n\tupdate()\n}\n")
	testfiles.Write(t, filepath.Join(dir, "web/a_test.go"), `package web
var _ = Describe(func() {
	It(func() {
		update()
	})
	It(func() {
		update()
		_ = pod.GetResourceVersion()
	})
})`)
	p := VersionKind{}.NewPlanner(&planning.SearchedSuite{Module: suite.Module{Dir: dir}})
	add := func(name, file string, line int) int {
		trials, _ := p.Add(testWith(name, write(wire.ActorTest, "update", 1, wire.StackLine{File: file, Line: line})), nil)
		return len(trials)
	}
	racestest.ExpectEqual(t, "trials in a package without versions", add("silent", "silent/a_test.go", 3), 0)
	neighbours := 0
	for i := range 100 {
		neighbours += add(fmt.Sprint("neighbour ", i), "web/a_test.go", 4)
	}
	racestest.ExpectEqual(t, "trials of the other specs", neighbours, unlikelyDigits)
	racestest.ExpectEqual(t, "trials of the spec that names the version", add("compares", "web/a_test.go", 7), 1)
	racestest.ExpectEqual(t, "rounds", p.RoundsLeft(), 3)
	first := p.Fill(planning.SearchRound{Plan: &suite.FaultPlan{}, Covers: map[string][]planning.TrialKey{}})
	racestest.ExpectEqual(t, "tests of the first round", len(first.Covers), digitsPerRound)
	racestest.ExpectEqual(t, "trials of that spec in the first round", len(first.Covers["compares"]), 1)
}

func TestWhoActsDifferentlyFirst(t *testing.T) {
	edit := write(wire.ActorTest, "update", 1)
	reaction := write(wire.ActorController, "update", 2)
	next := write(wire.ActorTest, "patch", 3)
	afterFailure := write(wire.ActorController, "update", 2000)
	for name, c := range map[string]struct {
		failing, passing *suite.TestRun
		want             *suite.Operation
	}{
		"nobody before the failure": {testWith("", edit), testWith("", edit, afterFailure), nil},
		"an omitted reaction":       {testWith("", edit, next), testWith("", edit, reaction, next), reaction},
		"a surplus reaction":        {testWith("", edit, reaction), testWith("", edit), reaction},
		"the test":                  {testWith("", edit, reaction), testWith("", edit, reaction, next), next},
		"both at once":              {testWith("", edit, write(wire.ActorTest, "patch", 2)), testWith("", edit, reaction), reaction},
	} {
		if got := firstDifference(c.failing, c.passing); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
