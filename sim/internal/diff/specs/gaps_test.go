package specs

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

func TestCapabilitiesThatAComparisonNeeds(t *testing.T) {
	runners := []string{"TestControllers"}
	for _, c := range []struct {
		missing  capability.Capability
		exitCode int
		isNeeded bool
	}{
		{capability.Specs, 0, true},
		{capability.SpecFailures, 0, true},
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

func TestAGapDoesNotRepeatTheFailureOfANewSpec(t *testing.T) {
	broken := []*spec{{name: "new", declaration: &declaration{edit: isNew}}, {name: "old", declaration: &declaration{edit: unedited}}}
	if got := new(gapRecorder).describeBroken(broken); len(got) != 1 || got[0] != "old: "+unfinished {
		t.Errorf("want only the old spec, got %q", got)
	}
}
