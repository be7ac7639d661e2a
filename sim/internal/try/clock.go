package try

import "context"

// A clock limits the time of a session's generated scenarios.
type clock struct {
	// signal is the session's own context, while the time limit replaces it.
	signal context.Context
	cancel context.CancelFunc
	// expired reports that the time limit has ended the search.
	expired bool
}

// startClock starts the time limit, if there is one and it has not started. It is called once the operator
// is built and has run.
func (s *session) startClock() {
	if s.Search.For > 0 && s.clock.signal == nil {
		s.clock.signal = s.ctx
		s.ctx, s.clock.cancel = context.WithTimeout(s.ctx, s.Search.For)
	}
}

// stopClock lifts the time limit. The project's own files run however long the rest has taken.
func (s *session) stopClock() {
	if s.clock.signal != nil {
		s.clock.expired, s.ctx = s.ctx.Err() != nil, s.clock.signal
		s.clock.cancel()
	}
}
