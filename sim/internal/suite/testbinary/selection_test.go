package testbinary

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestSelectionOfGoTests(t *testing.T) {
	all := []string{"TestA", "TestA/one", "TestA/two", "TestB", "TestB/one"}
	for name, c := range map[string]struct{ tests, skipped, want []string }{
		"no selection":  {want: all},
		"one subtest":   {tests: []string{"TestA", "TestA/two"}, want: []string{"TestA", "TestA/two"}},
		"all subtests":  {tests: []string{"TestB" + wire.WithSubtests}, want: []string{"TestB", "TestB/one"}},
		"skipping wins": {tests: []string{"TestB" + wire.WithSubtests}, skipped: []string{"TestB/one"}, want: []string{"TestB"}},
		"an empty list": {tests: []string{}, want: []string{}},
	} {
		installSelection(&wire.SearchSettings{AsPlain: true, Tests: c.tests, Skipped: c.skipped}, nil)
		hooktest.ExpectEqual(t, name, slices.DeleteFunc(slices.Clone(all), skipHook), c.want)
	}
}

func TestSelectionOfSpecs(t *testing.T) {
	texts := []string{"a", "b", "c", "d"}
	for name, c := range map[string]struct {
		tests, skipped []string
		want           [][]int
	}{
		"no selection":                 {want: [][]int{{0}, {1, 2}, {3}}},
		"the order of the list":        {tests: []string{"d", "a"}, want: [][]int{{3}, {0}}},
		"the order within a container": {tests: []string{"c", "b"}, want: [][]int{{1, 2}}},
		"a skipped spec":               {skipped: []string{"a", "c"}, want: [][]int{{1}, {3}}},
	} {
		var announced [][]string
		installSelection(&wire.SearchSettings{AsPlain: true, Tests: c.tests, Skipped: c.skipped}, func(groups [][]string) { announced = groups })
		hooktest.ExpectEqual(t, name, orderHook([][]int{{0}, {1, 2}, {3}}, func(spec int) string { return texts[spec] }), c.want)
		hooktest.ExpectEqual(t, name+": announced", announced, [][]string{{"a"}, {"b", "c"}, {"d"}})
	}
}

func TestOnlyTheFirstTestAfterAStartWaitsForTheCRDs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hooktest.NewFakeRuntime()
		var w warmUp
		w.install()
		beforeTest := w.await
		hooktest.ExpectEqual(t, "wait before any start", hooktest.TimeOf(beforeTest), 0)
		hooktest.ExpectEqual(t, "wait in Start", hooktest.TimeOf(onEnvironmentStarted), afterStart)
		time.Sleep(time.Second)
		hooktest.ExpectEqual(t, "wait of the first test", hooktest.TimeOf(beforeTest), beforeNextTest-time.Second)
		hooktest.ExpectEqual(t, "wait of the second test", hooktest.TimeOf(beforeTest), 0)
	})
}

func TestThePlanHasTheTestsOfTheBinaryAndItsFlags(t *testing.T) {
	hooktest.NewFakeRuntime()
	var parts []wire.PlanPart
	p := installPlanner(func(part wire.PlanPart) { parts = append(parts, part) })
	p.reportFlags()
	p.reportFlags()
	planHook([][2]string{{"A pass expires", "pass_test.go:7"}})
	if len(parts) != 3 || !slices.Contains(parts[0].GoTests, t.Name()) || len(parts[1].Flags) != len(wire.SelectingFlags) {
		t.Fatalf("want the tests, the flags and the specs once each, got %+v", parts)
	}
	hooktest.ExpectEqual(t, "specs", parts[2].Specs, []wire.Test{{Kind: wire.Spec, Name: "A pass expires", Place: "pass_test.go:7"}})
}
