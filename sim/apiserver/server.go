package apiserver

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/httpapi"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Options are what a server is made of.
type Options struct {
	// Clock gives the timestamps; nil stands still at 2000-01-01T00:00:00Z.
	Clock engine.Clock
	// Seed decides all UIDs and generated names.
	Seed uint64
	// Resources are the kinds served; nil means Builtin.
	Resources []Resource
	// History is how many writes of each resource the server remembers for
	// watches and for lists of the past; 0 means 10,000. A watch from before
	// them fails with 410 Gone.
	History int
	// Cluster has the server begin with what every cluster has (cluster.yaml).
	Cluster bool
	// ServiceAccounts has pods refused that name an account which is not there.
	ServiceAccounts bool
	// Webhooks answer for the cluster's webhooks; nil skips them all.
	Webhooks Webhooks
	// Exec answers a command in a container; nil, or a nil answer, means that nobody does.
	Exec func(pod map[string]any, command []string) any
	// Log is what a container has printed; nil means that no container runs.
	Log func(pod map[string]any, container string) string
}

const defaultHistory = 10_000

// A Server is a simulated kube-apiserver. It is not safe for concurrent use,
// except through Transport and Locked.
type Server struct {
	clock   engine.Clock
	history int
	catalog *catalog
	stores  []store // by resource.index
	version uint64
	times   []instant // of the writes, by time
	identity

	cluster        bool
	checkAccounts  bool
	protectStorage bool     // see ProtectStorage
	initialCatalog *catalog // what it began with, if that was what a cluster has
	webhooks       Webhooks
	exec           func(pod map[string]any, command []string) any
	log            func(pod map[string]any, container string) string
	skipped        []string
	requestUser    string // who sent the request that is served, if he says so
	unserved       []schema.GroupVersionResource
	observers      []func(engine.Change)
	pending        []commit // writes that nobody was told of yet
	notifying      bool

	clients *httpapi.Handler
}

var _ engine.Server = (*Server)(nil)

// New makes an empty server. Servers of the same resources share all static
// tables, so one can be made for every run.
func New(o Options) *Server {
	if o.Clock == nil {
		o.Clock = fixedClock{time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
	}
	if o.Resources == nil {
		o.Resources = defaultResources
	}
	if o.History == 0 {
		o.History = defaultHistory
	}
	c := catalogOf(o.Resources)
	s := &Server{
		clock:   o.Clock,
		history: o.History,
		catalog: c,
		stores:  make([]store, len(c.resources)),
		// Clients take version 0 for "any", so the empty server is at 1.
		version:       1,
		identity:      identity{seed: o.Seed},
		webhooks:      o.Webhooks,
		exec:          o.Exec,
		log:           o.Log,
		checkAccounts: o.ServiceAccounts,
		cluster:       o.Cluster,
	}
	if o.Cluster {
		s.initialCatalog = c
	}
	s.clients = httpapi.New(s)
	return s
}

var defaultResources = Builtin()

// Version is the resourceVersion of the last write; 1 before the first.
func (s *Server) Version() uint64 { return s.version }

// Observe registers a function that is told of every write, synchronously and in
// order. A write that an observer makes itself is told after the one in hand.
func (s *Server) Observe(f func(engine.Change)) { s.observers = append(s.observers, f) }

// Transport serves clients directly, without a gate or a socket. It is safe for
// concurrent use; direct access to the server at the same time is not, except
// within Locked.
func (s *Server) Transport() http.RoundTripper { return s.clients }

// Handler is Transport for clients that come over a socket.
func (s *Server) Handler() http.Handler { return s.clients }

// Locked runs f while no request is served through Transport: for tests that
// look into a server which clients are using.
func (s *Server) Locked(f func()) { s.clients.Locked(f) }

// Compact forgets the history of a kind, as a real server's storage does after
// some minutes: watches and lists from an earlier resourceVersion get 410 Gone.
// Open watches do not notice. An unknown kind is an error.
func (s *Server) Compact(kind string) error {
	res, err := s.kind(kind)
	if err != nil {
		return err
	}
	st := s.store(res)
	st.compact(len(st.log))
	return nil
}

func (s *Server) store(r *resource) *store {
	st := &s.stores[r.index]
	if !st.bootstrapped && s.initialCatalog != nil {
		st.bootstrapped = true
		s.bootstrapStore(r, st)
	}
	return st
}

// kind finds a resource by what references call its kind.
func (s *Server) kind(name string) (*resource, error) {
	if r := s.catalog.byKind[name]; r != nil {
		return r, nil
	}
	if s.undefined(name) != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("kind %q is not served: nobody has defined it yet, or its definition is gone", name))
	}
	return nil, apierrors.NewBadRequest(fmt.Sprintf("kind %q is not served: want one of the kinds that the server was made with", name))
}

// undefined finds a kind that is not served without a definition, or nil.
func (s *Server) undefined(name string) *resource {
	if i := slices.IndexFunc(s.catalog.resources, func(r *resource) bool { return r.key == name && r.Undefined() }); i >= 0 {
		return s.catalog.resources[i]
	}
	return nil
}

// now is the timestamp of a write.
func (s *Server) now() string { return timestamp(s.clock.Wall()) }

// timestamp is a time to the second, as in metav1.Time.
func timestamp(t time.Time) string { return t.UTC().Truncate(time.Second).Format(time.RFC3339) }
