package engine

import "time"

// Types of watch events, as in k8s.io/apimachinery/pkg/watch.
const (
	Added    = "ADDED"
	Modified = "MODIFIED"
	Deleted  = "DELETED"
	Bookmark = "BOOKMARK"
	Error    = "ERROR"
)

// A Revision is an immutable version of an object.
type Revision interface {
	Ref() Ref
	// Version returns the resourceVersion.
	Version() uint64
	// Content returns the object as decoded JSON. It is shared and must not be modified.
	Content() map[string]any
}

// An Event is one watch event.
type Event struct {
	Type     string
	Revision Revision
	// Previous is the object before a MODIFIED or DELETED, if it is known.
	Previous Revision
	// Frame returns the event in its wire encoding, which is computed on demand.
	Frame func() []byte
	// JSON returns the event as JSON if its wire encoding is protobuf. Otherwise it is nil.
	JSON func() []byte
}

// A Change is one committed write, as observers see it.
type Change struct {
	Type string // Added, Modified or Deleted
	Ref  Ref
	// Before is nil for a create, and After is nil for a delete.
	Before, After Revision
}

// A Watch is an open watch at the server. The server pushes events to its sink in resourceVersion
// order, and the engine delivers each when it is due.
type Watch interface {
	// Open starts the watch. The server calls sink immediately for the initial events, and for
	// later ones as they are committed.
	Open(sink func(Event))
	// Close stops the watch. It may be called more than once.
	Close()
}

// A Request is one API request as the server sees it.
type Request struct {
	Process string
	Host    string // empty for the API server
	Method  string
	Path    string // including the query
	Header  map[string]string
	Body    []byte
	// Stale asks for the response of an API server replica that is this far behind.
	Stale time.Duration
}

// A Response is the server's response to a Request. For a watch, Watch is set and Body is empty.
type Response struct {
	Status int
	Header map[string]string
	Body   []byte
	Watch  Watch
	// JSON returns Body as JSON if it is protobuf. Otherwise it is nil.
	JSON func() []byte
	// FromJSON converts a body, or an event of Watch, from JSON to protobuf. It is nil if the response
	// is not in protobuf.
	FromJSON func([]byte) []byte
	// Version is the resourceVersion of the returned object, if there is one.
	Version uint64
	// Stale is true if an up-to-date replica would have returned newer data.
	Stale bool
	// Refused is true if nothing listens at the host. All other fields are then empty.
	Refused bool
	// Reason is the machine-readable reason of a failure ("Conflict"), or empty.
	Reason string
	// Denial is set if RBAC rejected the request.
	Denial *Denial
}

// A RequestInfo describes an API request. The engine builds the request's name in the trace (its
// Point) from it.
type RequestInfo struct {
	Verb        string // get, list, watch, create, update, patch, delete, deletecollection
	Kind        string // "Pod"; "" for discovery
	Namespace   string
	Name        string
	Subresource string // "status", "binding", or ""
}

// A Server answers API requests. It starts no goroutine and never blocks.
type Server interface {
	// Describe parses a request without executing it.
	Describe(*Request) RequestInfo
	// Serve executes a request.
	Serve(*Request) *Response
	// JSON returns the body of a request as JSON, whatever its encoding.
	JSON(*Request) ([]byte, error)
}
