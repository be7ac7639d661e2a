package execute

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestASkipOrAFailureIsBlamedOnlyOnItsOwnDialsAndItsSetUp(t *testing.T) {
	for dialer, blamed := range map[string]int{"TestMain": 1, "TestA": 1, "TestA/passes": 0, "TestA/skips": 1, "TestB": 0} {
		var p progress
		dial := func(name string) {
			if name == dialer {
				p.remark(wire.Remark{Kind: wire.NoNetwork, Subject: "127.0.0.1:1"})
			}
		}
		change := func(name string, state wire.TestState) {
			p.observe(wire.TestProgress{Test: wire.Test{Kind: wire.GoTest, Name: name}, State: state})
			if state == wire.Running {
				dial(name)
			}
		}
		dial("TestMain")
		change("TestB", wire.Running)
		change("TestB", wire.Passed)
		change("TestA", wire.Running)
		change("TestA/passes", wire.Running)
		change("TestA/passes", wire.Passed)
		change("TestA/skips", wire.Running)
		change("TestA/skips", wire.Skipped)
		change("TestA/skips", wire.Running)
		change("TestA/skips", wire.Failed)
		change("TestA/filtered", wire.Skipped)
		if len(p.Lacks) != 2*blamed || len(p.SkipsForLack()) != blamed {
			t.Errorf("%s dials: expected %d skips and as many failures to be blamed, found %v", dialer, blamed, p.Lacks)
		}
	}
}

func TestABusyPortIsBlamedForAFailureAndForTheSkipOfItsListener(t *testing.T) {
	for _, c := range []struct {
		end                 wire.TestState
		isInSetUp, isBlamed bool
	}{
		{end: wire.Passed},
		{end: wire.Passed, isInSetUp: true},
		{end: wire.Failed, isBlamed: true},
		{end: wire.Failed, isInSetUp: true, isBlamed: true},
		{end: wire.Skipped, isBlamed: true},
		{end: wire.Skipped, isInSetUp: true},
	} {
		var p progress
		busy := wire.Remark{Kind: wire.BusyPort, Subject: ":8080"}
		test := wire.Test{Kind: wire.GoTest, Name: "TestA"}
		if c.isInSetUp {
			p.remark(busy)
		}
		p.observe(wire.TestProgress{Test: test, State: wire.Running})
		if !c.isInSetUp {
			p.remark(busy)
		}
		p.observe(wire.TestProgress{Test: test, State: c.end})
		if isBlamed := p.LackOf(test) != ""; isBlamed != c.isBlamed {
			t.Errorf("%+v: found the lacks %v", c, p.Lacks)
		}
	}
}

func TestARefusalInTheSetUpIsNotBlamedForASkipThatHappensAnyway(t *testing.T) {
	const ifShort = `func TestA(t *testing.T) { t.Parallel(); if testing.Short() { t.Skip() } }`
	for _, c := range []struct {
		source   string
		skip     wire.SkipOrigin
		isBlamed bool
	}{
		{source: `var _ = PIt("a", func() { use(db) })`, skip: wire.SkipOrigin{IsLeftOut: true}},
		{source: `var _ = It("a", func() { Skip("flaky"); use(db) })`},
		{source: `func TestA(t *testing.T) { t.Skipf("flaky") }`},
		{source: ifShort, skip: wire.SkipOrigin{IsShort: true}},
		{source: ifShort, isBlamed: true},
		{source: `func TestA(t *testing.T) { if testing.Short() && db == nil { t.Skip() } }`, skip: wire.SkipOrigin{IsShort: true}, isBlamed: true},
		{source: `func TestA(t *testing.T) { if db != nil { return }; t.Skip() }`, isBlamed: true},
		{source: `func TestA(t *testing.T) { needDatabase(t); t.Skip() }`, isBlamed: true},
		{source: `var _, _ = It("a", func() { Skip("flaky") }), It("b", func() { needDatabase() })`, isBlamed: true},
		{source: `not Go`, isBlamed: true},
	} {
		file := filepath.Join(t.TempDir(), "a_test.go")
		if err := os.WriteFile(file, []byte("package a\n"+c.source), 0o600); err != nil {
			t.Fatal(err)
		}
		c.skip.Body = file + ":2"
		var p progress
		p.remark(wire.Remark{Kind: wire.NoNetwork, Subject: "127.0.0.1:1"})
		test := wire.Test{Kind: wire.Spec, Name: "a"}
		p.observe(wire.TestProgress{Test: test, State: wire.Running})
		p.observe(wire.TestProgress{Test: test, State: wire.Skipped, Skip: c.skip})
		if isBlamed := p.SkipsForLack() != nil; isBlamed != c.isBlamed {
			t.Errorf("%s: expected blame: %t, found %t", c.source, c.isBlamed, isBlamed)
		}
	}
}
