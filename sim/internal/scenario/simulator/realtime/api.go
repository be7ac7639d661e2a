package realtime

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Host drives the run that uses a ServerAPI.
type Host interface {
	// Post has the engine's goroutine call f. It is safe for concurrent use, as is Fail.
	Post(f func())
	// Step makes f a step of the run.
	Step(p engine.Point, f func() engine.Outcome)
	// Fail ends the run without a verdict.
	Fail(error)
}

// ServerConfig holds the inputs of a ServerAPI.
type ServerConfig struct {
	Plane *Plane
	Host  Host
	Clock engine.Clock
	// Kinds are the kinds whose objects the run sees.
	Kinds Kinds
	// Memory names requests and wraps objects. It stores only the tables of external systems.
	Memory *apiserver.Server
	// Attribute makes every write wait for its record in etcd, so that the change belongs to the step of its writer.
	// Otherwise each change is a step of its own, which suits processes that bypass the engine.
	Attribute bool
	// Aliases are the names that objects have in the points of the run: see AliasesFor.
	Aliases map[Lineage]string
}

// A ServerAPI implements simulator.API with a real server. Only the engine's goroutine may use it.
type ServerAPI struct {
	ServerConfig
	ctx context.Context //nolint:containedctx // it lives as long as the run

	history   history
	objects   map[engine.Ref]*apiserver.Object
	version   uint64
	observers []func(engine.Change)
	origins   origins
	aliased   map[engine.Ref]string
	uids      givenUIDs
	// webhooks are the configurations that Load has put off.
	webhooks []map[string]any
}

// NewServerAPI returns a ServerAPI that works until ctx ends. The caller must call Follow.
func NewServerAPI(ctx context.Context, c ServerConfig) *ServerAPI {
	return &ServerAPI{
		ServerConfig: c, ctx: ctx, objects: map[engine.Ref]*apiserver.Object{}, origins: origins{}, aliased: map[engine.Ref]string{}, uids: givenUIDs{},
		history: history{arrived: make(chan struct{}, 1)},
	}
}

// Version implements simulator.API.
func (a *ServerAPI) Version() uint64 { return a.version }

// Observe implements simulator.API.
func (a *ServerAPI) Observe(f func(engine.Change)) {
	a.Memory.Observe(func(c engine.Change) {
		if a.Kinds.Internal(c.Ref.Kind) {
			f(c)
		}
	})
	a.observers = append(a.observers, f)
}

// List implements fakekit.API.
func (a *ServerAPI) List(kind, namespace string) []*apiserver.Object {
	if a.Kinds.Internal(kind) {
		return a.Memory.List(kind, namespace)
	}
	return a.where(func(ref engine.Ref) bool { return ref.Kind == kind && (namespace == "" || ref.Namespace == namespace) })
}

// Count implements simulator.State.
func (a *ServerAPI) Count(kind string) int { return len(a.List(kind, "")) }

func (a *ServerAPI) where(wanted func(engine.Ref) bool) (all []*apiserver.Object) {
	for ref, o := range a.objects {
		if wanted(ref) {
			all = append(all, o)
		}
	}
	slices.SortFunc(all, func(x, y *apiserver.Object) int { return strings.Compare(x.Ref().String(), y.Ref().String()) })
	return all
}

// All implements garbage.Server.
func (a *ServerAPI) All() iter.Seq[*apiserver.Object] { return maps.Values(a.objects) }

// Resolve implements garbage.Server.
func (a *ServerAPI) Resolve(kind schema.GroupVersionKind, namespace, name string) (engine.Ref, bool) {
	return a.Memory.Resolve(kind, namespace, name)
}

// Inside returns the objects in a namespace, for the namespace controller.
func (a *ServerAPI) Inside(namespace string) (all []engine.Ref) {
	for _, o := range a.where(func(ref engine.Ref) bool { return ref.Namespace == namespace }) {
		all = append(all, o.Ref())
	}
	return all
}

// Recount updates the status of a quota, for the quota controller.
func (a *ServerAPI) Recount(quota engine.Ref) error {
	counter := apiserver.New(apiserver.Options{Clock: a.Clock, Resources: slices.Collect(maps.Values(a.Kinds))})
	for _, ref := range a.Inside(quota.Namespace) {
		if _, err := counter.Load(maps.Clone(a.objects[ref].Content())); err != nil {
			return err
		}
	}
	if err := counter.Recount(quota); err != nil {
		return err
	}
	counted, err := counter.Get(quota)
	if err != nil {
		return err
	}
	return a.setStatus(a.Kinds[quota.Kind].Version, quota, counted.Content()["status"])
}

// EtcdState is the cluster according to the part of etcd's history that the run has seen. It implements simulator.State.
type EtcdState struct{ *ServerAPI }

// Get returns an object without asking the server.
func (s EtcdState) Get(ref engine.Ref) (*apiserver.Object, error) {
	if s.Kinds.Internal(ref.Kind) {
		return s.Memory.Get(ref)
	}
	if o := s.objects[ref]; o != nil {
		return o, nil
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{Resource: s.Kinds[ref.Kind].Plural}, ref.Name)
}
