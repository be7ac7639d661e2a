package engine

import (
	"strconv"
	"strings"
)

// A Ref names one object of the cluster. Namespace is empty for cluster-scoped kinds.
type Ref struct {
	Kind      string // "Pod"
	Namespace string
	Name      string
}

// Key is "namespace/name", or "name" for a cluster-scoped object.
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

// Processes that are the scenario itself.
const (
	User          = "user"           // the timeline
	InformerClock = "informer-clock" // lags and holds
)

// Verbs of decision points. Requests use the API verbs of kube-apiserver's
// audit log (get, list, watch, create, update, patch, delete).
const (
	VerbDeliver = "deliver" // a watch event reaches an informer's cache
	VerbCall    = "call"    // a call to a system that is not Kubernetes
	VerbWork    = "work"    // a stand-in takes a key from its queue
	VerbTimer   = "timer"   // a stand-in's own delay is over
	VerbDo      = "do"      // a step of the scenario's timeline
	VerbAnswer  = "answer"  // the answer to a write arrives, where that takes time (Latency)
	VerbStart   = "start"   // a process starts
	VerbStop    = "stop"    // a process is killed
	VerbTake    = "take"    // a process takes a key from its queue: no decision, but it counts for Limits.PerKey
)

// A Point names one decision: something that is about to happen and that a
// schedule may delay, fail or hold. The name is made of what a reader of the
// controller knows, and of no step number, so it survives small changes of the
// code: "web-controller: deliver Pod default/web ADDED #1".
type Point struct {
	Process string // "web-controller"
	Verb    string // VerbDeliver, "get", ...
	Kind    string // "Pod"
	Object  string // Ref.Key, or empty for lists and watches of all
	Detail  string // event type, subresource or operation
	N       int    // how-manieth of this name, from 1
}

func (p Point) String() string { return string(p.append(make([]byte, 0, usual))) }

// Name is the point without its number: what a loop repeats.
func (p Point) Name() string { return string(p.appendName(make([]byte, 0, usual))) }

// Action returns Name without the process: "get Pod default/web".
func (p Point) Action() string { return string(p.appendAction(make([]byte, 0, usual))) }

// usual is how long few points are longer than. A run asks for each of its own by name, so
// that costs no allocation.
const usual = 160

func (p Point) append(to []byte) []byte {
	return strconv.AppendInt(append(p.appendName(to), " #"...), int64(p.N), 10)
}

func (p Point) appendName(to []byte) []byte {
	return p.appendAction(append(append(to, p.Process...), ": "...))
}

func (p Point) appendAction(to []byte) []byte {
	to = append(to, p.Verb...)
	for _, s := range [...]string{p.Kind, p.Object, p.Detail} {
		if s != "" {
			to = append(append(to, ' '), s...)
		}
	}
	return to
}

// IsWrite tells the verbs of requests that change something.
func IsWrite(verb string) bool {
	switch verb {
	case "create", "update", "patch", "delete", "deletecollection":
		return true
	}
	return false
}
