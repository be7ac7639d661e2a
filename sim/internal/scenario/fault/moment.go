package fault

import (
	"net/http"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Moment is a decision point of a process under test or of the user, with the context that a
// search needs to choose faults.
type Moment struct {
	engine.Point
	Instant bool // the call to an external system is answered from the client's own memory
	Elects  bool // the process uses leader election
	Lags    bool // kube-apiserver has several replicas, which may lag
	Chance  bool // the runtime randomness of the process can be reseeded
}

// isRequest reports whether the decision point is a request to the API server.
func (m Moment) isRequest() bool {
	switch m.Verb {
	case engine.VerbDeliver, engine.VerbCall, engine.VerbStart, engine.VerbStop:
		return false
	}
	return m.Process != engine.User
}

// isCall reports whether the decision point is a call to an external system.
func (m Moment) isCall() bool { return m.Verb == engine.VerbCall && !m.Instant }

// canFail is false for the call of a replaced function that returns no error.
func (m Moment) canFail() bool { return m.Detail != protocol.MethodFuncNoError }

// byHTTP reports whether the decision point is an HTTP call. Detail is then the method.
func (m Moment) byHTTP() bool {
	return m.isCall() && m.Detail != "" && strings.ToUpper(m.Detail) == m.Detail
}

// changes reports whether the request or call may change external state.
func (m Moment) changes() bool {
	reads := m.byHTTP() && (m.Detail == http.MethodGet || m.Detail == http.MethodHead)
	return m.isCall() && !reads || m.isRequest() && engine.IsWrite(m.Verb)
}

// works is like changes, but excludes leader election.
func (m Moment) works() bool { return m.changes() && m.Kind != "Lease" }

// writesObjects is like works, but excludes calls to external systems.
func (m Moment) writesObjects() bool { return m.works() && m.isRequest() }

// A Trial is a fault that a search tries.
type Trial struct {
	engine.Fault
	// Turn is the round in which a search tries the fault at its decision point. Each type of fault
	// gets a first try before any gets a second, and rare types start in later rounds.
	Turn int
}

// Try returns the delays and other faults that a search tries at this decision point.
func (m Moment) Try() []Trial {
	if m.Verb == engine.VerbCommit || m.Verb == engine.VerbDisconnect || m.Verb == engine.VerbTouch { // these steps are part of a fault
		return nil
	}
	all := Late(m.Point)
	for _, s := range faultTypes {
		if s.Try == nil {
			continue
		}
		for i, e := range s.Try(m) {
			turn := i + s.Order/4
			if s.round != nil {
				turn = s.round(m, i)
			}
			all = append(all, Trial{engine.Fault{Point: m.String(), Effect: e}, turn})
		}
	}
	return all
}

// only returns the effects if the condition holds, and nil otherwise.
func only(so bool, effects ...engine.Effect) []engine.Effect {
	if so {
		return effects
	}
	return nil
}
