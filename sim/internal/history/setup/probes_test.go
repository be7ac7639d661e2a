package setup

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestWhichCRDsAreWithdrawn(t *testing.T) {
	attempt := func(state coverage.ObjectStage, r run.Result) Attempt {
		return Attempt{Score: guess.Score{Stage: guess.Admitted, State: state}, Result: &r, trace: &engine.Trace{}}
	}
	ready, blocked := attempt(coverage.Ready, run.Result{}), attempt(coverage.NeverReady, run.Result{})
	for name, c := range map[string]struct {
		before, after Attempt
		want          bool
	}{
		"the kind blocks the sample":  {ready, blocked, true},
		"the scenario is invalid":     {ready, Attempt{}, true},
		"the kind does no harm":       {ready, ready, false},
		"the sample was blocked":      {blocked, blocked, false},
		"another controller needs it": {attempt(coverage.Ready, run.Result{Checks: []check.Result{{Name: check.Unserved}}}), blocked, false},
		"the kind leads to a panic":   {ready, attempt(coverage.NeverReady, run.Result{Exits: []run.Exit{{Process: discover.ProgramName, Panicked: true}}}), false},
	} {
		before, o := withoutCRDs{Attempt: c.before}, &discover.Operator{CRDs: make([]objects.RepositoryObject, 1)}
		if got := before.onlyProbes(o) && isHarmed(&c.after); got != c.want {
			t.Errorf("%s: want %v, got %v", name, c.want, got)
		}
	}
}
