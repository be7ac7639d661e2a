package bubble

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
)

// sendingTime is how long after its start a request counts as written to its connection. Code takes no virtual time, so with
// 0 each reconcile would be ordered before the next event, and two workers could never race. The time must be shorter than
// the latency of a suite's requests, so that a request happens before all its effects.
const sendingTime = time.Millisecond

// unsentRequests holds the requests whose sendingTime has not passed, oldest first. Only the run loop uses it.
type unsentRequests []unsentRequest

type unsentRequest struct {
	exchange *exchange
	sentAt   time.Time
}

// add takes a request whose sender has called detector.Release on the exchange.
func (u *unsentRequests) add(x *exchange) {
	if detector.DetectsRaces() {
		*u = append(*u, unsentRequest{x, time.Now().Add(sendingTime)})
	}
}

// sendDue must be called before anything from the engine reaches the suite.
func (u *unsentRequests) sendDue() {
	for len(*u) > 0 && !(*u)[0].sentAt.After(time.Now()) {
		detector.Acquire((*u)[0].exchange)
		detector.Release(detector.IOSync)
		*u = (*u)[1:]
	}
}
