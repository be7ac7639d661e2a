package apiserver

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/httpapi"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/admit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/auth"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/identity"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/webhookclient"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// Options configure a Server.
type Options struct {
	// Clock supplies timestamps. If it is nil, the time is fixed at 2000-01-01T00:00:00Z.
	Clock engine.Clock
	// Seed determines all UIDs and generated names.
	Seed uint64
	// Resources are the kinds served; nil means Builtin.
	Resources []Resource
	// History is how many writes per resource the server keeps for watches and for lists at an
	// older resourceVersion; 0 means 10,000. A watch from an earlier version fails with 410 Gone.
	// The server of a suite also keeps the writes of the last 75 seconds, as a real watch cache does.
	History int
	// Cluster makes the server start with the objects that every cluster has (cluster.yaml).
	Cluster bool
	// ServiceAccounts makes the server reject pods that name a missing ServiceAccount.
	ServiceAccounts bool
	// TokenVolumes makes the server mount the token of its ServiceAccount in each new pod.
	TokenVolumes bool
	// Protobuf makes the server answer in protobuf if the client prefers it, as a real server does for
	// built-in kinds. Otherwise a client that also accepts JSON gets JSON.
	Protobuf bool
	// RBAC, if set, makes the server authorize requests. Otherwise all are allowed.
	RBAC *RBAC
	// Webhooks calls the cluster's webhooks. If it is nil, all webhooks are skipped.
	Webhooks Webhooks
	// Actions are served in addition to Resources.
	Actions []ActionResource
	// DenyEviction returns the reason why a client may not evict a pod, or "". It stands in for webhooks, and may be nil.
	DenyEviction func(pod map[string]any, isDryRun bool) (reason string)
	// Exec returns the result of a command in a container. If Exec is nil or returns nil, the
	// request fails.
	Exec func(pod map[string]any, command []string) any
	// Log returns a container's log. If it is nil, log requests for pods on a node fail.
	Log func(pod map[string]any, container string) string
}

const defaultHistory = 10_000

// A Server is a simulated kube-apiserver. It is not safe for concurrent use,
// except through Transport and Locked.
type Server struct {
	clock    engine.Clock
	history  int
	catalog  *catalog.KindCatalog
	stores   []store // one store per resource, by KindVersion.Index
	version  uint64
	times    objectstore.VersionTimes
	identity identity.NameGenerator

	admission admit.Admitter
	auth      auth.Authority

	bare           *serverflags.BareFlags                                                     // nil unless NewBare made the server
	aggregate      func(*engine.Request, user.Info, func() *engine.Response) *engine.Response // see SetAggregator
	cluster        bool
	protobuf       bool
	initialCatalog *catalog.KindCatalog // the catalog at creation if Options.Cluster is set, otherwise nil
	webhooks       Webhooks
	actions        []ActionResource
	denyEviction   func(pod map[string]any, isDryRun bool) (reason string)
	exec           func(pod map[string]any, command []string) any
	log            func(pod map[string]any, container string) string
	waits          conversionWaits
	unserved       []schema.GroupVersionResource
	observers      []func(engine.Change)
	pending        []commit // writes not yet delivered to observers and watches
	notifying      bool
	noOps          noOpCache

	clients *httpapi.Handler
}

// A noOpCache holds the requests that changed nothing, with their warnings.
type noOpCache = memo.Map[noOpKey, kind.Warnings]

var _ engine.Server = (*Server)(nil)

// New returns an empty server. Servers with the same resources share all static tables, so it is
// cheap enough to create one for every run.
func New(o Options) *Server {
	if o.Clock == nil {
		o.Clock = fixedClock{time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
	}
	if o.Resources == nil {
		o.Resources = defaultResources
	}
	release := emulation.Current()
	return newServer(o, catalog.Of(release, runtimeconfig.APISelection{}, catalog.ServedIn(release.Version, o.Resources)))
}

// newServer takes a catalog in place of Options.Resources.
func newServer(o Options, c *catalog.KindCatalog) *Server {
	if o.History == 0 {
		o.History = defaultHistory
	}
	s := &Server{
		clock:   o.Clock,
		history: o.History,
		catalog: c,
		stores:  make([]store, len(c.Resources)),
		// To clients, resourceVersion 0 means "any", so an empty server is at version 1.
		version:      1,
		identity:     identity.NameGenerator{Seed: o.Seed},
		webhooks:     o.Webhooks,
		actions:      o.Actions,
		denyEviction: o.DenyEviction,
		exec:         o.Exec,
		log:          o.Log,
		protobuf:     o.Protobuf,
		cluster:      o.Cluster,
	}
	if o.Cluster {
		s.initialCatalog = c
	}
	s.admission = admit.Admitter{AdmissionHost: parts{s}, CheckAccounts: o.ServiceAccounts, TokenVolumes: o.TokenVolumes}
	s.auth = auth.Authority{AuthHost: parts{s}}
	s.auth.SetRBAC(o.RBAC)
	s.clients = httpapi.New(s)
	return s
}

var defaultResources = Builtin()

// Version returns the resourceVersion of the last write, or 1 before the first.
func (s *Server) Version() uint64 { return s.version }

// Observe registers f to be called for every write, synchronously and in order. A write that an
// observer makes is delivered after the current one.
func (s *Server) Observe(f func(engine.Change)) { s.observers = append(s.observers, f) }

// Transport returns a RoundTripper that serves clients immediately, without a socket and without
// waiting for the simulation engine to schedule them. It is safe for concurrent use. While clients
// use it, call the server directly only within Locked.
func (s *Server) Transport() http.RoundTripper { return s.clients }

// Handler is like Transport, for clients that connect over a socket.
func (s *Server) Handler() http.Handler { return s.clients }

// Locked runs f while no request is served through Transport. Tests use it to inspect a server that
// clients are using.
func (s *Server) Locked(f func()) { s.clients.Locked(f) }

// kind finds a resource by the kind's name in an engine.Ref.
func (s *Server) kind(name string) (*catalog.KindVersion, error) {
	if r := s.catalog.ByKind[name]; r != nil {
		return r, nil
	}
	if s.undefined(name) != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("kind %q is not served: nobody has defined it yet, or its definition is gone", name))
	}
	return nil, apierrors.NewBadRequest(fmt.Sprintf("kind %q is not served: want one of the kinds that the server was made with", name))
}

// undefined returns the named kind if it is known but currently has no CRD, otherwise nil.
func (s *Server) undefined(name string) *catalog.KindVersion {
	if i := slices.IndexFunc(s.catalog.Resources, func(r *catalog.KindVersion) bool { return r.RefKind == name && r.Undefined() }); i >= 0 {
		return s.catalog.Resources[i]
	}
	return nil
}

// now returns the current time as an API timestamp.
func (s *Server) now() string { return timestamp(s.clock.Wall()) }

// timestamp formats a time like metav1.Time, truncated to seconds.
func timestamp(t time.Time) string { return t.UTC().Truncate(time.Second).Format(time.RFC3339) }

// A Resource is one kind of object that the server stores. Its Key must be unique within a server.
type Resource = kind.Resource

// Builtin returns the kinds that every cluster has.
func Builtin() []Resource { return builtin.Resources() }

// Version is the Kubernetes version whose behaviour the server has. Only the server of a suite may emulate an earlier one.
const Version = catalog.GitVersion

// Webhooks performs the server's webhook calls. review and the result are an encoded
// AdmissionReview or ConversionReview. An error, such as context.DeadlineExceeded, is treated as a
// network error, with two exceptions: ErrUnserved means that no process serves the webhook, and
// engine.ErrUnanswered means that the same call must be repeated later.
type Webhooks func(to kind.Webhook, review []byte) ([]byte, error)

// ErrUnserved makes the server skip a webhook regardless of its failurePolicy, so that an
// operator's manifests can be applied without running its webhooks.
var ErrUnserved = webhookclient.ErrUnserved

// Skipped returns the webhooks that matched a write but were not served, in the order of their
// first match.
func (s *Server) Skipped() []string { return s.admission.Skipped }

// ProtectStorage makes the server add protection finalizers to new claims and volumes. The
// controller that removes those finalizers calls it.
func (s *Server) ProtectStorage() { s.admission.ProtectStorage = true }
