package workload

import "time"

// Wait lets hours pass, in which timers expire and informers resync.
type Wait struct{ Hours int }

const (
	// maxHours exceeds controller-runtime's resync period of ten hours and its jitter.
	maxHours = 12
	// maxWaitSteps bounds the steps that an operator takes while it waits.
	maxWaitSteps = 5000
)

var _ = register(func(s *Subject) []Proposal {
	hours := min(maxHours, maxWaitSteps/max(s.IdleStepsPerHour, 1))
	if hours == 0 {
		return nil
	}
	return []Proposal{{History: Sequence(Wait{hours}), Priority: Rare}}
})

func (w Wait) perform(s *Script) {
	s.delay = time.Duration(w.Hours) * time.Hour
	s.emit("later", event{"mark": true})
	s.say("wait", "%d h pass", w.Hours)
}
