package naming

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Leftover is the Object of a point about something that an earlier test has created. Such operations are absent when
// the running test runs alone, so they are counted apart and do not shift the numbers of the others.
const Leftover = "(left over)"

// An APIMessage is a request or a watch event.
type APIMessage struct {
	// Actor sends the request or receives the event.
	Actor string
	Verb  string
	// Detail is the subresource, or the type of the event.
	Detail string
	Object ClusterObject
	// Origin is the code that sends the request. It is empty for an event.
	Origin wire.Origin
}

// Assign makes a message the next operation of its Owner, and returns that test and the operation's point. The test
// is nil if there is no owner, or if the message is no operation. Such a message gets no fault.
func (t *TestTracker[T]) Assign(m APIMessage) (*TestScope[T], apifault.Point) {
	s := t.Owner(m)
	if s == nil || !m.isOperation() {
		return nil, apifault.Point{}
	}
	t.learn(s, m)
	p := apifault.Point{Process: m.Actor, Verb: m.Verb, Kind: m.Object.Kind, Detail: m.Detail}
	// A test makes its own requests whether or not an earlier test has run.
	if t.isLeftover(m.Object) && m.Origin.Actor != wire.ActorTest {
		p.Object = Leftover
	}
	return s, s.Number(p)
}

// Number counts an occurrence of a point that has no number yet, and returns the point with its number.
func (s *TestScope[T]) Number(p apifault.Point) apifault.Point {
	s.counts[p]++
	p.N = s.counts[p]
	return p
}

func (m APIMessage) isOperation() bool {
	bySuite := m.Actor == wire.ActorTest || m.Actor == wire.ActorController // and not by a fake, such as the kubelet
	return bySuite && HasOperations(m.Object.Kind) && m.Detail != "BOOKMARK" && !m.Origin.SetUp
}

// HasOperations reports whether messages about a kind can be operations. Those of discovery and leader election cannot.
func HasOperations(kind string) bool { return kind != "" && kind != "Lease" }

// MayFail reports whether a fault may fail an operation, as opposed to making it late. Only a controller's write may fail,
// and only during a reconcile, which the work queue can retry. The write of an Event is exempt, because Events are best effort.
func MayFail(verb, kind string, origin *wire.Origin) bool {
	if !apifault.IsWrite(verb) || kind == "Event" || kind == "Lease" {
		return false
	}
	return origin.Reconciles && origin.Actor != wire.ActorTest
}
