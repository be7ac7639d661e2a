package prepare

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// minGain is how much more code an addition must reach if it does not make the run healthier. Finding an
// optional object always reaches a statement or two.
const minGain = 3

// An advance is how far a sample got in a run with a verdict.
type advance struct {
	result   *sim.Result
	accepted bool // the API server and the webhooks accepted the user's objects
	failed   int  // the number of failed checks, except those that repair resolves
	state    coverage.State
	troubled bool
	reached  int
	// invented reports that the run has an addition whose content is synthesized.
	invented bool
}

func (rp *Repairer) advanceOf(sample *discover.Sample, r *sim.Result) advance {
	failed := r.Failed()
	return advance{
		result: r, accepted: !slices.Contains(failed, check.TimelineHappens),
		failed: len(slices.DeleteFunc(failed, func(name string) bool { return name == check.NoForbidden || name == check.Unserved })),
		state:  diagnose.Readiness(sample, r.Trace).State, troubled: Trouble(sample, r.Trace) != nil, reached: rp.Subject.reached(r),
	}
}

// stuck reports whether anything suggests that the operator waits for something.
func (p *advance) stuck() bool { return p.failed > 0 || p.troubled || !p.state.Exercised() }

// beats reports whether p is healthier than start, or reaches more code. p never wins if it reaches much less code,
// because the addition may just have switched the operator off. Nor does p win with a new problem and synthesized
// content, because that content may be the cause of the problem.
func (p *advance) beats(start *advance) bool {
	switch {
	case p.accepted != start.accepted:
		return p.accepted
	case 5*p.reached < 4*start.reached, p.invented && (p.failed > start.failed || start.state == coverage.Ready && p.state != coverage.Ready):
		return false
	}
	return p.failed < start.failed || p.state.Better(start.state) || start.troubled && !p.troubled || p.reached >= start.reached+minGain
}
