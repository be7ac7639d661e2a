package engine

import "time"

// Extend lets a run that has reached its end continue for the given duration, with a new allowance
// of steps. The faults that have not taken effect yet are disarmed, and stay unapplied.
func (e *Engine) Extend(by time.Duration) {
	e.cfg.End += by
	more := Config{End: by}
	more.setDefaults()
	e.cfg.Limits.Steps += more.Limits.Steps
	for _, f := range e.schedule {
		if !f.applied {
			f.Delay, f.Effect = 0, nil
		}
	}
}
