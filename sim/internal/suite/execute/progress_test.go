package execute

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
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
