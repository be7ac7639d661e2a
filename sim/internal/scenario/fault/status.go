package fault

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Status rejects a request with this HTTP status, without executing it.
type Status int

var _ = register[Status](syntax.Word{
	Name: "status",
	About: "The API server, or an external HTTP service, rejects the request with this status and does not execute it. Nothing else " +
		"happens: a 409 has no newer revision behind it, and client-go retries a 429 or 503 after 1s. For the real consequences of these " +
		"statuses, use concurrentWrite, throttle, unavailable and inFlight.",
	Example: `point: "web-controller: update Pod default/web #1"
status: 500`,
}, Search{
	Order:   2,
	Means:   "a request that is rejected once because of an etcd error, a webhook that is down, or a quota",
	Try:     rejections,
	Instead: Status(http.StatusInternalServerError),
	round: func(m Moment, i int) int {
		if m.isRequest() && m.changes() { // writes have more productive faults than a second status
			return 3 * i
		}
		return i
	},
})

// Errors that a real API server can return for a valid request, with no other effect. A live read
// of an existing object never gets 404, but discovery does until a CRD is established.
var (
	requestFailures   = []engine.Effect{Status(500), Status(403)}
	watchFailures     = []engine.Effect{Status(500)}
	systemFailures    = []engine.Effect{Status(500), Status(503)}
	discoveryFailures = slices.Concat([]engine.Effect{Status(404)}, requestFailures)
)

func rejections(m Moment) []engine.Effect {
	switch {
	case m.byHTTP():
		return systemFailures
	case !m.isRequest():
		return nil
	case m.Verb == "watch":
		return watchFailures
	case m.Kind == "":
		return discoveryFailures
	}
	return requestFailures
}

// Fields implements syntax.Part.
func (s *Status) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Number("status", "the HTTP status of the rejection", (*int)(s), 400, 599)}
}

// Apply implements engine.Effect.
func (s Status) Apply(d *engine.Decision) engine.Outcome { return d.Refuse(int(s)) }

// Text implements Effect.
func (s Status) Text() string {
	return fmt.Sprintf("is refused with %d %s", s, http.StatusText(int(s)))
}

// Smaller implements smaller.
func (s Status) Smaller() []engine.Effect {
	return only(s != http.StatusInternalServerError, Status(http.StatusInternalServerError))
}
