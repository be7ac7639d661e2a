package bubble

import (
	"net/http"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// isDiscovery reports whether a request is for API discovery or OpenAPI rather than for objects.
func isDiscovery(a *protocol.Arrival) bool {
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
func (r *run) discover(a *protocol.Arrival) (protocol.Action, bool) {
	d, ok := r.engine.(protocol.Discoverer)
	if !ok || self.Repeats() || !isDiscovery(a) || !goroutine.CalledBy(restMappingMethod) {
		return protocol.Action{}, false
	}
	r.discovering.Lock()
	defer r.discovering.Unlock()
	answer := d.Discover(a)
	return answer, answer.Kind != ""
}

// Discover implements Discoverer.
func (e *remoteEngine) Discover(a *protocol.Arrival) protocol.Action {
	if err := e.sendFrame(&ipc.Frame{Discover: a}); err != nil {
		return protocol.Action{}
	}
	f, err := e.link.Receive()
	if err != nil || f.Turn == nil || len(f.Turn.Actions) != 1 {
		return protocol.Action{}
	}
	return f.Turn.Actions[0]
}
