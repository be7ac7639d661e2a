package lockstep

import (
	"net/http"
	"strings"
)

// A Discoverer is an Engine that answers API discovery requests immediately. The REST mappers of
// client libraries hold a lock during discovery. Without the patched runtime, a goroutine that
// waits for that lock stops virtual time, so a request that was queued for the engine would never
// be answered. Discovery requests that a program makes itself wait like any other request, and can
// be delayed or fail.
type Discoverer interface {
	Engine
	// Discover answers a discovery request. It is called while programs are running, never during
	// Quiesced.
	Discover(*Arrival) Action
}

// isDiscovery reports whether a request is for API discovery or OpenAPI rather than for objects.
func isDiscovery(a *Arrival) bool {
	if a.Method != http.MethodGet || a.System != "" {
		return false
	}
	path, _, _ := strings.Cut(a.Path, "?")
	parts := strings.Split(strings.Trim(path, "/"), "/")
	switch parts[0] {
	case "api":
		return len(parts) <= 2
	case "apis":
		return len(parts) <= 3
	}
	return parts[0] == "openapi"
}

// restMappingMethod identifies a REST mapper on the stack: every mapper has a method of this name.
const restMappingMethod = ").RESTMapping"

// discover answers a REST mapper's discovery request immediately. It returns false if the request
// must be queued for the engine like any other.
func (r *run) discover(a *Arrival) (Action, bool) {
	d, ok := r.engine.(Discoverer)
	if !ok || Repeats() || !isDiscovery(a) || !calledBy(restMappingMethod) {
		return Action{}, false
	}
	r.discovering.Lock()
	defer r.discovering.Unlock()
	answer := d.Discover(a)
	return answer, answer.Kind != ""
}

// Discover implements Discoverer.
func (e *remoteEngine) Discover(a *Arrival) Action {
	if err := e.sendFrame(&frame{Discover: a}); err != nil {
		return Action{}
	}
	f, err := e.link.receive()
	if err != nil || f.Turn == nil || len(f.Turn.Actions) != 1 {
		return Action{}
	}
	return f.Turn.Actions[0]
}

// receive returns a peer's next frame, and answers any discovery requests that precede it.
func (c *coordinator) receive(s *peer) (*frame, error) {
	for {
		f, err := s.receive()
		c.turns.Add(1)
		if err != nil || f.Discover == nil {
			return f, err
		}
		t := &Turn{}
		if d, ok := c.engine.(Discoverer); ok {
			t.Actions = []Action{d.Discover(f.Discover)}
		}
		if err := s.send(&frame{Turn: t}); err != nil {
			return nil, err
		}
	}
}
