package specs

import (
	"os"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
)

func TestCapabilitiesThatAComparisonNeeds(t *testing.T) {
	runners := []string{"TestControllers"}
	for _, c := range []struct {
		missing  capability.Capability
		exitCode int
		isNeeded bool
	}{
		{capability.Specs, 0, true},
		{capability.SpecOrder, 0, true},
		{capability.SpecFailures, 0, false},
		{capability.WaitLimits, 1, false},
		{capability.LeakChecks, 0, false},
		{capability.LeakChecks, 1, true},
	} {
		r := &run{SuiteResult: &suite.SuiteResult{ExitCode: c.exitCode, Missing: capability.MissingSet{c.missing}}}
		if got := new(gapRecorder).missingToCompare(r, runners); got.Contains(c.missing) != c.isNeeded {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestAGapDoesNotGuessWhyASpecFails(t *testing.T) {
	c := &comparison{sheet: &effect.Sheet{}, module: &inventory.SourceModule{}}
	c.module.Dir = must(os.Getwd())
	b := &binary{TestBinary: &inventory.TestBinary{}}
	b.Dir = "controller"
	gaps := &gapRecorder{comparison: c, binary: b, builder: &builder{comparison: c, binary: b}}
	gaps.addBroken([]*spec{{name: "old", declaration: &declaration{}}}, "2 tests")
	expect(t, c.sheet.Gaps[0].Next, `^run vmreplay test ./controller to see whether and why`)
}

func TestAGapDoesNotRepeatTheFailureOfANewSpec(t *testing.T) {
	broken := []*spec{{name: "new", declaration: &declaration{edit: isNew}}, {name: "old", declaration: &declaration{edit: unedited}}}
	if got := new(gapRecorder).describeBroken(broken); len(got) != 1 || got[0] != "old: "+unfinished {
		t.Errorf("want only the old spec, got %q", got)
	}
}
