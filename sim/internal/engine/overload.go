package engine

import (
	"net/http"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// TimeOut answers a request to the API server with 504, as when its handler exceeds the deadline. It
// does not execute the request.
func (d *Decision) TimeOut() Outcome {
	return d.fail(http.StatusGatewayTimeout, "Timeout: request did not complete within requested timeout - context deadline exceeded")
}

// Unavailable answers a request to the API server with a 503 that has no Retry-After header, so that
// client-go returns the error to its caller.
func (d *Decision) Unavailable() Outcome {
	return d.fail(http.StatusServiceUnavailable, "the server is currently unable to handle the request")
}

// fail answers a request to the API server with an error that asks for no retry.
func (d *Decision) fail(status int, message string) Outcome {
	r, ok := d.apiRequest()
	if !ok {
		return d.Run()
	}
	d.Applied(0)
	header, body := apifault.RefusalWithMessage(status, message)
	return r.reject(status, header, body)
}

// Throttle answers a request to the API server with 429, and for the given duration all requests with
// the same name, which include its retries.
func (d *Decision) Throttle(lasts time.Duration) Outcome {
	r, ok := d.apiRequest()
	if !ok {
		return d.Run()
	}
	d.engine.throttled[d.Point.Name()] = d.engine.now + lasts
	d.Applied(lasts)
	return r.throttle()
}

// isThrottled reports whether an earlier Throttle covers the request.
func (r *request) isThrottled() bool {
	e := r.engine
	return len(e.throttled) > 0 && e.now < e.throttled[r.item.point.Name()]
}

// throttle replies as API Priority and Fairness does, in plain text.
func (r *request) throttle() Outcome {
	header := map[string]string{"Content-Type": "text/plain; charset=utf-8", "Retry-After": "1"}
	return r.reject(http.StatusTooManyRequests, header, []byte("Too many requests, please try again later.\n"))
}

// reject replies with an injected failure, without calling the server.
func (r *request) reject(status int, header map[string]string, body []byte) Outcome {
	r.recordExchange(r.req.Body, body)
	r.reply(protocol.Action{Kind: protocol.Respond, Status: status, Header: header, Body: body})
	return Outcome{Text: strconv.Itoa(status) + " " + apifault.Reason(status)}
}
