package fault

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Status rejects a request with this HTTP status, without executing it.
type Status int

var _ = register[Status](syntax.Word{
	Name:  "status",
	About: "The API server, or an external HTTP service, rejects the request with this status and does not execute it.",
	Example: `point: "web-controller: update Pod default/web #1"
status: 409`,
}, Search{
	Order:   2,
	Means:   "a request that is rejected once because of a conflict, a quota or an overloaded API server",
	Try:     rejections,
	Instead: Status(http.StatusInternalServerError),
})

// Errors that a real API server can return for a valid request. A live read of an existing object
// never gets 404, but discovery does until a CRD is established.
var (
	readFailures      = []engine.Effect{Status(500), Status(403), Status(429), Status(503)}
	writeFailures     = slices.Concat([]engine.Effect{Status(409), Status(422)}, readFailures)
	watchFailures     = []engine.Effect{Status(500), Status(503)}
	systemFailures    = []engine.Effect{Status(500), Status(503)}
	discoveryFailures = slices.Concat([]engine.Effect{Status(404)}, readFailures)
)

func rejections(m Moment) []engine.Effect {
	switch {
	case m.byHTTP():
		return systemFailures
	case !m.isRequest():
		return nil
	case engine.IsWrite(m.Verb):
		return writeFailures
	case m.Verb == "watch":
		return watchFailures
	case m.Kind == "":
		return discoveryFailures
	}
	return readFailures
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
