//go:build conformance

package conformance

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/packs"
)

// liveAPI connects a scenario run (sim.World) to a real API server. The kinds of external systems,
// which no API server serves, stay in memory.
type liveAPI struct {
	ctx    context.Context //nolint:containedctx // it lives as long as the run
	plane  *controlPlane
	host   *liveHost
	kinds  kinds
	memory *apiserver.Server
	clock  engine.Clock
	start  time.Time

	// objects is the state according to etcd's history. Unlike API watches, that history orders the
	// writes of all kinds.
	objects   map[engine.Ref]*apiserver.Object
	version   uint64
	observers []func(engine.Change)
	loads     uint64
}

func newLiveAPI(ctx context.Context, p *controlPlane, host *liveHost, clock engine.Clock, start time.Time) *liveAPI {
	return &liveAPI{ctx: ctx, plane: p, host: host, kinds: p.kinds, clock: clock, start: start,
		memory:  apiserver.New(apiserver.Options{Clock: clock, Seed: 1, Resources: packs.Simulator().Resources()}),
		objects: map[engine.Ref]*apiserver.Object{}}
}

// Describe implements engine.Server.
func (a *liveAPI) Describe(r *engine.Request) engine.RequestInfo { return a.memory.Describe(r) }

// JSON implements engine.Server.
func (a *liveAPI) JSON(r *engine.Request) ([]byte, error) { return a.memory.JSON(r) }

// Serve implements engine.Server. It is never called, because real requests bypass the engine.
func (a *liveAPI) Serve(*engine.Request) *engine.Response {
	panic("conformance: a request of a real run reached the engine")
}

// Version implements sim.API.
func (a *liveAPI) Version() uint64 { return a.version }

// Observe implements sim.API.
func (a *liveAPI) Observe(f func(engine.Change)) {
	a.memory.Observe(f)
	a.observers = append(a.observers, f)
}

// List implements standin.API.
func (a *liveAPI) List(kind, namespace string) []*apiserver.Object {
	return a.state().List(kind, namespace)
}

func (a *liveAPI) state() liveState { return liveState{a} }

// liveState is the state according to the part of etcd's history read so far.
type liveState struct{ api *liveAPI }

// Get implements sim.State.
func (s liveState) Get(ref engine.Ref) (*apiserver.Object, error) {
	if s.api.kinds.internal(ref.Kind) {
		return s.api.memory.Get(ref)
	}
	if o := s.api.objects[ref]; o != nil {
		return o, nil
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{Resource: s.api.kinds[ref.Kind].Plural}, ref.Name)
}

// List implements sim.State.
func (s liveState) List(kind, namespace string) []*apiserver.Object {
	if s.api.kinds.internal(kind) {
		return s.api.memory.List(kind, namespace)
	}
	var all []*apiserver.Object
	for ref, o := range s.api.objects {
		if ref.Kind == kind && (namespace == "" || ref.Namespace == namespace) {
			all = append(all, o)
		}
	}
	slices.SortFunc(all, func(x, y *apiserver.Object) int { return strings.Compare(x.Ref().Key(), y.Ref().Key()) })
	return all
}

// follow reads etcd's history, starting at a revision.
func (a *liveAPI) follow(from int64) {
	for answer := range a.plane.etcd.Watch(a.ctx, "/registry/", clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithRev(from)) {
		if err := answer.Err(); err != nil {
			a.host.fail(fmt.Errorf("watching etcd: %w", err))
			return
		}
		for _, ev := range answer.Events {
			a.host.post(func() { a.committed(ev) })
		}
	}
}

// committed adds one write of etcd's history to the run.
func (a *liveAPI) committed(ev *clientv3.Event) {
	value := ev.Kv.Value
	if ev.Type == clientv3.EventTypeDelete && ev.PrevKv != nil {
		value = ev.PrevKv.Value
	}
	content := map[string]any{}
	if utiljson.Unmarshal(value, &content) != nil {
		return // the etcd value is not a JSON object
	}
	if content["kind"] == standin.KindClaim && phaseOf(content) == "" {
		standin.Set(content, "Pending", "status", "phase") // etcd stores a new claim without a phase; the server defaults it on read
	}
	o := a.adopt(content, ev.Kv.ModRevision)
	if o == nil {
		return
	}
	p := engine.Point{Process: "etcd", Verb: "commit", Kind: o.Ref().Kind, Object: o.Ref().Key()}
	a.host.world.Engine.After(p, 0, func() engine.Outcome {
		a.publish(o, ev.Type == clientv3.EventTypeDelete)
		return engine.Outcome{Text: "ok", Version: o.Version()}
	})
}

// adopt converts a stored object. It returns nil for kinds that scenarios do not use.
func (a *liveAPI) adopt(content map[string]any, revision int64) *apiserver.Object {
	meta, ok := content["metadata"].(map[string]any)
	if !ok || a.kinds.refOf(content).Kind == "" {
		return nil
	}
	meta["resourceVersion"] = strconv.FormatInt(revision, 10)
	o, err := a.memory.Adopt(content)
	if err != nil {
		a.host.fail(err)
		return nil
	}
	return o
}

// publish notifies the observers of a write, unless they have already seen it.
func (a *liveAPI) publish(o *apiserver.Object, gone bool) {
	before := a.objects[o.Ref()]
	if before != nil && before.Version() >= o.Version() {
		return
	}
	a.version = max(a.version, o.Version())
	change := engine.Change{Type: engine.Added, Ref: o.Ref()}
	if before != nil {
		change.Type, change.Before = engine.Modified, before
	}
	if gone {
		change.Type = engine.Deleted
		delete(a.objects, o.Ref())
	} else {
		change.After, a.objects[o.Ref()] = o, o
	}
	for _, f := range a.observers {
		f(change)
	}
}

// Load implements sim.API. It writes directly to etcd, because a scenario sets UIDs, status and
// timestamps that a client cannot set.
func (a *liveAPI) Load(content map[string]any) (*apiserver.Object, error) {
	ref := a.kinds.refOf(content)
	switch {
	case ref.Kind == "":
		return nil, fmt.Errorf("objects of kind %v are not deleted after a run: add the kind to scenarioKinds", content["kind"])
	case a.kinds.internal(ref.Kind):
		return a.memory.Load(content)
	}
	whole, err := a.complete(content, a.objects[ref])
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(whole)
	if err != nil {
		return nil, err
	}
	put, err := a.plane.etcd.Put(a.ctx, a.kinds.prefix(ref.Kind)+ref.Key(), string(data))
	if err != nil {
		return nil, err
	}
	o := a.adopt(whole, put.Header.Revision)
	a.publish(o, false)
	return o, nil
}

// Apply implements sim.API. A new object without a status or a UID is created through the API
// server; all others go through Load.
func (a *liveAPI) Apply(content map[string]any) (*apiserver.Object, error) {
	before := a.objects[a.kinds.refOf(content)]
	meta, _ := content["metadata"].(map[string]any)
	if before != nil || content["status"] != nil || meta["uid"] != nil {
		return a.Load(content)
	}
	shifted, err := a.shiftTimes(content)
	if err != nil {
		return nil, err
	}
	return a.Create(shifted)
}

// complete fills in the fields that the simulated server would set.
func (a *liveAPI) complete(content map[string]any, before *apiserver.Object) (map[string]any, error) {
	a.loads++
	s := apiserver.New(apiserver.Options{Clock: a.clock, Seed: a.loads, Resources: packs.Simulator().Resources()})
	if before != nil {
		if _, err := s.Load(maps.Clone(before.Content())); err != nil {
			return nil, err
		}
	}
	shifted, err := a.shiftTimes(content)
	if err != nil {
		return nil, err
	}
	o, err := s.Load(shifted)
	if err != nil {
		return nil, err
	}
	whole := maps.Clone(o.Content())
	meta := maps.Clone(whole["metadata"].(map[string]any))
	delete(meta, "resourceVersion")
	whole["metadata"] = meta
	return whole, nil
}

var instantInJSON = regexp.MustCompile(`"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"`)

// scenarioStart is the start time that the timestamps in scenarios assume.
var scenarioStart = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// shiftTimes shifts the timestamps in an object to the start of the real run.
func (a *liveAPI) shiftTimes(content map[string]any) (map[string]any, error) {
	data, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	data = instantInJSON.ReplaceAllFunc(data, func(text []byte) []byte {
		at, err := time.Parse(`"`+time.RFC3339+`"`, string(text))
		if err != nil {
			return text // not a valid timestamp
		}
		return []byte(a.start.UTC().Add(at.Sub(scenarioStart)).Format(`"` + time.RFC3339 + `"`))
	})
	out := map[string]any{}
	return out, utiljson.Unmarshal(data, &out)
}
