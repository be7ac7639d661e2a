package histories

import (
	"iter"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A Forecaster is a Host that can run histories ahead of time.
type Forecaster interface {
	// Expect announces the histories that Run will probably be asked for next, in order. It reads as
	// many as it has idle workers for, before it returns. It does not affect the results of Run.
	Expect(upcoming iter.Seq[workload.History])
}

func (s *Subject) expect(upcoming iter.Seq[workload.History]) {
	if f, ok := s.host.(Forecaster); ok {
		f.Expect(upcoming)
	}
}

// upcoming yields the histories of the next n tasks, without those that will not run.
func (s *Subject) upcoming(n int) iter.Seq[workload.History] {
	return func(yield func(workload.History) bool) {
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
