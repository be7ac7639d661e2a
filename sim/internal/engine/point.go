package engine

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// A Ref names one object of the cluster. Namespace is empty for cluster-scoped kinds.
type Ref struct {
	Kind      string // "Pod"
	Namespace string
	Name      string
}

// Key returns "namespace/name", or "name" for a cluster-scoped object.
func (r Ref) Key() string {
	if r.Namespace == "" {
		return r.Name
	}
	return r.Namespace + "/" + r.Name
}

func (r Ref) String() string { return r.Kind + " " + r.Key() }

// ParseKey is the inverse of Ref.Key.
func ParseKey(kind, key string) Ref {
	if ns, name, ok := strings.Cut(key, "/"); ok {
		return Ref{kind, ns, name}
	}
	return Ref{Kind: kind, Name: key}
}

// The process names under which the scenario's own actions appear in a trace.
const (
	User          = "user"           // events of the scenario's timeline
	InformerClock = "informer-clock" // the scenario's delays and pauses of watch events
)

// The verbs that a Point can have besides those of API requests, which are named as in
// kube-apiserver's audit log (get, list, watch, create, update, patch, delete).
const (
	VerbDeliver = "deliver" // a watch event reaches an informer's cache
	VerbCall    = "call"    // a call to an external system
	VerbWork    = "work"    // a fake component takes a key from its work queue
	VerbTimer   = "timer"   // a fake component's timer fires
	VerbDo      = "do"      // a step of the scenario's timeline
	VerbAnswer  = "answer"  // the response to a write arrives, if Latency.Answer is set
	VerbStart   = "start"   // a process starts
	VerbStop    = "stop"    // a process is killed
	VerbTake    = "take"    // a process dequeues a key; never a step in the trace, but counted for Limits.PerKey
)

// A Point names a decision: a request, watch event or other step that is about to happen and that a
// fault may delay, fail or block. The name has no step number, only terms that a reader of the
// controller knows, so it survives small code changes: "web-controller: deliver Pod default/web
// ADDED #1".
type Point struct {
	Process string // "web-controller"
	Verb    string // VerbDeliver, "get", ...
	Kind    string // "Pod"
	Object  string // the object's "namespace/name"; for a list or watch, the namespace, if any
	Detail  string // event type, subresource or operation
	N       int    // the occurrence of this name, counting from 1
}

func (p Point) String() string {
	return string(apifault.Point(p).Append(make([]byte, 0, pointBufferSize)))
}

// Name returns the point without its occurrence number. Every iteration of a loop has the same
// name.
func (p Point) Name() string {
	return string(apifault.Point(p).AppendName(make([]byte, 0, pointBufferSize)))
}

// Action returns Name without the process: "get Pod default/web".
func (p Point) Action() string {
	return string(apifault.Point(p).AppendAction(make([]byte, 0, pointBufferSize)))
}

// pointBufferSize fits almost every Point formatted as text. A run looks up each Point by that
// text, and a buffer of constant size avoids an allocation.
const pointBufferSize = 160

// IsWrite reports whether an API verb modifies objects.
func IsWrite(verb string) bool { return apifault.IsWrite(verb) }
