package recorder

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestSpecsThatCannotBeChosenAreOneGroup(t *testing.T) {
	result := &suite.SuiteResult{Missing: capability.MissingSet{capability.SpecOrder}, Tests: []*suite.TestRun{
		{Test: wire.Test{Kind: wire.GoTest, Name: "TestSpecs"}, State: wire.Failed},
		{Test: wire.Test{Kind: wire.Spec, Name: "first"}, State: wire.Passed},
		{Test: wire.Test{Kind: wire.Spec, Name: "unfocused"}, State: wire.Skipped},
		{Test: wire.Test{Kind: wire.Spec, Name: "second"}, State: wire.Failed},
	}}
	makeUpForMissing(result)
	if diff := cmp.Diff([][]string{{"first", "second"}}, result.Order); diff != "" {
		t.Error(diff)
	}
}

func TestUnknownTimeLimitsAllowOnlyShortDelays(t *testing.T) {
	result := &suite.SuiteResult{Missing: capability.MissingSet{capability.WaitLimits}, Tests: []*suite.TestRun{{}}}
	makeUpForMissing(result)
	if limits := planning.LimitsOf(result.Tests[0].Waits); limits.Allowance >= 100*time.Millisecond {
		t.Errorf("expected delays below 100ms in all, found %+v", limits)
	}
}
