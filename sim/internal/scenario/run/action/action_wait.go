package action

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Wait lets hours pass, in which timers expire and informers resync.
type Wait struct{ Hours int }

const (
	// maxHours exceeds controller-runtime's resync period of ten hours and its jitter.
	maxHours = 12
	// maxWaitSteps bounds the steps that an operator takes while it waits.
	maxWaitSteps = 5000
	// pollSaving is how many times fewer turns of a polling loop an hour has than 60 runs of a minute, at least. The
	// pauses between the turns grow.
	pollSaving = 3
)

var _ = register(func(s *Subject) (all []Proposal) {
	done := 0
	if s.Polls && s.IdleStepsPerHour <= pollSaving*maxWaitSteps { // an operator that polls often has timeouts too
		all, done = []Proposal{{History: Sequence(Wait{1}), Priority: Environment}}, 1
	}
	if hours := min(maxHours, maxWaitSteps/max(s.IdleStepsPerHour, 1)); hours > done {
		all = append(all, Proposal{History: Sequence(Wait{hours}), Priority: Rare})
	}
	return all
})

// maxTimerHours lets a daily timer expire twice, so that the second of two timers follows the first.
const maxTimerHours = 48

// TimerWait returns the longest wait that is worth a run to see what the operator's timers do. ok is false if the
// operator is too busy for that.
func TimerWait(s *Subject) (_ Wait, ok bool) {
	hours := min(maxTimerHours, maxWaitSteps/max(s.IdleStepsPerHour, 1))
	return Wait{hours}, hours > 0 && !s.Polls
}

// observeIdle fills in what the last minute of a run shows.
func observeIdle(s *Subject, trace *engine.Trace) {
	asks, changes := false, false
	for i := len(trace.Steps) - 1; i >= 0 && trace.Steps[i].At > trace.End-time.Minute; i-- {
		p := trace.Steps[i].Point
		s.IdleStepsPerHour += int(time.Hour / time.Minute)
		asks = asks || slices.Contains(s.Processes, p.Process) && p.Verb != engine.VerbDeliver && !check.Heartbeat(engine.Ref{Kind: p.Kind}, nil)
		changes = changes || run.Wrote(trace.Steps[i:i+1], []string{p.Process})
	}
	s.Polls = asks && !changes
}

func (w Wait) perform(s *Script) {
	s.delay = time.Duration(w.Hours) * time.Hour
	s.emit("later", event{"mark": true})
	s.say("wait", "%d h pass", w.Hours)
}
