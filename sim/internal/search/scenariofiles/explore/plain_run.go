package explore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// A plainRun is the run of a scenario as vmreplay run makes it. A search extends every deadline and skips some checks, so
// none of its own runs shows that the scenario passes as it is written.
type plainRun struct {
	// replayed is nil if the run was abandoned.
	replayed *similar.ScenarioReplay
	// failure says why the run fails, or is "". It leaves out the checks that fail with the search's deadlines too, because the
	// search makes a finding of those, which a baseline can accept.
	failure string
	// neverApplied names the checks that fail only because they never applied. They leave no verdict, and are no failure.
	neverApplied []string
}

// runPlain runs a scenario without added faults. Like the search's own first run, it may go on for a moment after ctx has ended.
func (s *Session) runPlain(ctx context.Context, c scenariofiles.PlannedRun) plainRun {
	if c.Isolated != nil { // the processes of the search stay as fresh as those of its workers
		c.Runner = c.Isolated
	}
	c.Runner = stop.Runner(ctx, c.Runner)
	c.Isolated = stop.Runner(ctx, c.Isolated)
	runner := replay.PlanRunner{T: s.T, Seed: s.Seed}
	plain := plainRun{replayed: runner.Replay(context.WithoutCancel(ctx), &c)}
	if plain.replayed == nil {
		return plain
	}
	r := plain.replayed.Run
	expectsRed := len(c.Scenario.Expected(c.Variant)) > 0
	if r.Status != run.Judged || !r.Red() || expectsRed {
		return plain
	}
	plain.neverApplied = replay.NeverApplied(*plain.replayed)
	o := c.Options(s.Seed)
	o.Bound = s.Bound
	relaxed := simulator.Run(s.T, c.Scenario, c.Variant, o)
	if relaxed.Status == run.Aborted {
		return plainRun{}
	}
	found := slices.DeleteFunc(relaxed.Failed(), cause.IsAboutScenario)
	for _, k := range r.Checks {
		if !k.OK && !slices.Contains(found, k.Name) && !slices.Contains(plain.neverApplied, k.Name) {
			first, _, _ := strings.Cut(k.Message, "\n")
			plain.failure = fmt.Sprintf("%s: check %q fails without any added fault: %s; see vmreplay run %s --variant %s --seed %d%s",
				k.Pos, k.Name, first, shellword.Quote(c.Scenario.Pos.File), c.Variant, r.Seed, c.Flags)
			break
		}
	}
	return plain
}

// failedChecks returns the checks that have failed in some searches.
func failedChecks(reports []*finding.Report) (names []string) {
	for _, r := range reports {
		for i := range r.Findings {
			names = append(names, r.Findings[i].Cause.Check)
		}
	}
	return names
}
