package repeat

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// CheckClock adds to the Lacks of a plain run each test that fails because its programs follow the real clock. Such a test
// passes in a control run whose clock starts now, and fails in one with the usual start. Both runs are isolated.
func CheckClock(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult) {
	mayRunOnHost := isolation.HasConsent() // where a repeated program could have effects outside the simulation
	if !c.StartsToday || mayRunOnHost || c.Args.GinkgoProcess() != nil {
		return
	}
	suspects := slices.DeleteFunc(slices.Clone(r.Failures), func(f suite.FailedTest) bool {
		return programsOf(f) == nil || f.HasDataRace() || r.LackOf(f.Test) != ""
	})
	present := c
	present.Start = time.Now().Truncate(time.Second)
	passesNow := runControl(ctx, t, present, suspects)
	suspects = slices.DeleteFunc(suspects, func(f suite.FailedTest) bool { return !passesNow[f.Test] })
	passesAgain := runControl(ctx, t, c, suspects)
	for _, f := range suspects {
		if passes, reached := passesAgain[f.Test]; reached && !passes {
			remark := wire.Remark{Kind: wire.ProgramClock, Subject: programsOf(f)[0]}
			r.Lacks = suite.WithLack(r.Lacks, suite.TestLack{Test: f.Test, Remarks: []wire.Remark{remark}})
		}
	}
}

func programsOf(f suite.FailedTest) []string { return suite.Subjects(f.Remarks, wire.StartedProgram) }
