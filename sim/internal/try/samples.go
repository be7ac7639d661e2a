package try

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// maxProbeSteps bounds the steps spent on choosing a sample of one kind. An operator that
// hot-loops on one sample does so on the others too.
const maxProbeSteps = 5000

// An attempt records how far a sample got in one run.
type attempt struct {
	sample  discover.Sample
	trouble []string
	steps   int // 0 if the sample did not run
	failed  int // number of failed checks
	advice  []sim.Advice
	trace   *engine.Trace
}

// chooseSample replaces a sample that makes no progress with another one of its kind that does. It
// returns the trace of the chosen sample's run, which may be nil.
func (s *session) chooseSample(sample *discover.Sample) (*engine.Trace, error) {
	created := workload.ForSample(s.operator, sample).Creation
	first, err := s.attempt(created[0])
	if err == nil {
		first, err = s.tryEmptyAnswers(created[0], first)
	}
	best, steps := first, first.steps
	for err == nil && first.steps > 0 && best.trouble != nil && steps < maxProbeSteps && !s.interrupted() && sample.Next() {
		var next attempt
		next, err = s.attempt(created[0])
		steps += next.steps
		if next.beats(&first, &best) {
			best = next
		}
	}
	if err != nil {
		return nil, err
	}
	if *sample = best.sample; best.sample.From != first.sample.From {
		s.notify(Replaced, fmt.Sprintf("the %s in %s with the one in %s; with the first:", first.sample.GetKind(), first.sample.From, best.sample.From), first.trouble...)
	}
	return best.trace, nil
}

func (s *session) attempt(sc *workload.Scenario) (attempt, error) {
	result, err := s.runFaultFree(sc, probe)
	a := attempt{sample: *sc.Sample}
	if r := result.last; r != nil {
		a.failed, a.advice, a.trace = len(r.Failed()), r.Advice, r.Trace
		if r.Status == sim.Judged {
			a.trouble, a.steps = trouble(sc.Sample, r.Trace), len(r.Trace.Steps)
		}
	}
	return a, err
}

// beats reports whether a exercises more than the first and the best attempt so far: it has no
// trouble, or gets much further in spite of it. Fewer steps without trouble suggest a paused sample.
func (a *attempt) beats(first, best *attempt) bool {
	switch {
	case a.failed > first.failed: // a hot loop takes many steps too
		return false
	case a.trouble == nil:
		return a.steps >= first.steps
	}
	return a.steps > 2*first.steps && a.steps > best.steps
}
