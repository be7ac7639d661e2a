package engine

import (
	"errors"
	"time"
)

// ErrUnanswered is the value that a Server panics with while a webhook has not responded. The
// process that serves the webhook may need virtual time, or the API server, to respond. The write
// has had no effect, and the engine retries the decision later.
var ErrUnanswered = errors.New("the webhook has not answered yet")

// The retry delay starts short and doubles, because most webhooks respond quickly.
const (
	minRetryDelay = 10 * time.Millisecond
	maxRetryDelay = time.Second
)

// attempt carries out a decision. It returns false if the decision waits for a webhook and must be
// retried.
func (e *Engine) attempt(it *item) (out Outcome, finished bool) {
	defer func() {
		switch v := recover(); v {
		case nil:
		case ErrUnanswered:
			it.changes = e.step.Changes // a request on a collection may have changed earlier objects already
			it.retryDelay = min(max(2*it.retryDelay, minRetryDelay), maxRetryDelay)
			e.add(it, e.now+it.retryDelay)
			out, finished = Outcome{}, false
		default:
			panic(v)
		}
	}()
	return e.carryOut(it), true
}
