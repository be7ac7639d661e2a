package apiserver

import (
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A conversion webhook may need virtual time for its answer, for example to fill a cache on its first call. The engine then
// repeats the request or the delivery of the event, as it does for an admission webhook. Unlike admission, conversion also
// happens after a write is committed, when the server builds the response. Such a write must not be repeated.

// conversionWaits is the state of the requests that a bare server may have to interrupt for a conversion.
type conversionWaits struct {
	// isAllowed is true while the server does work that the engine can repeat.
	isAllowed bool
	// interrupted holds the last attempt of each request that waits.
	interrupted map[*engine.Request]attempt
}

type attempt struct {
	to    *route
	query *params.RequestOptions
}

// allow lets conversions wait, until the returned function is called.
func (w *conversionWaits) allow() (restore func()) {
	wasAllowed := w.isAllowed
	w.isAllowed = true
	return func() { w.isAllowed = wasAllowed }
}

// handleOrResume calls the handler, unless an earlier attempt at the request has lacked only its response.
func (s *Server) handleOrResume(handle handler, to *route, q *params.RequestOptions, r *engine.Request) (response *engine.Response, err error) {
	earlier, wasInterrupted := s.waits.interrupted[r]
	mayWait := s.bare != nil && s.Converts()
	if !mayWait && !wasInterrupted {
		return handle(s, to, q, r)
	}
	defer s.waits.allow()()
	if wasInterrupted && earlier.to.respondAgain != nil {
		q.Warnings = earlier.query.Warnings
		response, err = earlier.to.respondAgain()
	} else {
		if s.waits.interrupted == nil {
			s.waits.interrupted = map[*engine.Request]attempt{}
		}
		s.waits.interrupted[r] = attempt{to, q}
		response, err = handle(s, to, q, r)
	}
	delete(s.waits.interrupted, r) // an interruption is a panic, which keeps the entry
	return response, err
}

// interruptIfUnanswered hands control back to the engine if err says that a conversion webhook needs more time. Observers
// of a write cannot be interrupted, so their conversions fail with that error instead.
func (s *Server) interruptIfUnanswered(err error) {
	mayWait := s.bare != nil && s.waits.isAllowed && !s.notifying
	if mayWait && errors.Is(err, engine.ErrUnanswered) {
		s.identity.Rollback() // the next attempt must convert an object with the same name and UID
		panic(engine.ErrUnanswered)
	}
}
