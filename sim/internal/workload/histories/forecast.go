package histories

import (
	"iter"

	"github.com/vmreplay/vmreplay/sim/internal/history"
)

// A Forecaster is a Host that can run histories ahead of time.
type Forecaster interface {
	// Expect announces the histories that Run will probably be asked for next, in order. It reads as
	// many as it has idle workers for, before it returns. It does not affect the results of Run.
	Expect(upcoming iter.Seq[history.History])
}

func (s *Subject) expect(upcoming iter.Seq[history.History]) {
	if f, ok := s.host.(Forecaster); ok {
		f.Expect(upcoming)
	}
}

// upcoming yields the histories of the next n tasks, without those that will not run.
func (s *Subject) upcoming(n int) iter.Seq[history.History] {
	return func(yield func(history.History) bool) {
		for _, t := range s.queue.likelyOrder()[:min(n, len(s.queue.tasks))] {
			if t.history == nil || t.foreign && s.campaign.divided {
				continue
			}
			if h := *t.history; !h.Script(&s.Target).Unusable && !s.repeatsRecreation(h) && !yield(h) {
				return
			}
		}
	}
}
