//go:build conformance

package conformance

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
)

const jsonType = "application/json"

// liveAPI connects a scenario run (sim.World) to a real API server. It differs from the API that
// confirm uses in how it stores the scenario's objects.
type liveAPI struct {
	*realtime.ServerAPI
	ctx   context.Context //nolint:containedctx // it lives as long as the run
	plane *controlPlane
	start time.Time
	loads uint64
}

func newLiveAPI(ctx context.Context, p *controlPlane, host *liveHost, clock engine.Clock, start time.Time) *liveAPI {
	return &liveAPI{ctx: ctx, plane: p, start: start, ServerAPI: realtime.NewServerAPI(ctx, realtime.ServerConfig{
		Plane: &realtime.Plane{URL: p.config.Host, Transport: p.client.Transport, Etcd: p.etcd}, Host: host, Clock: clock, Kinds: p.kinds,
		Memory: apiserver.New(apiserver.Options{Clock: clock, Seed: 1, Resources: packs.Simulator().Resources()}),
	})}
}

// known returns an object as the run has last seen it, or nil.
func (a *liveAPI) known(ref engine.Ref) *apiserver.Object {
	o, _ := realtime.EtcdState{ServerAPI: a.ServerAPI}.Get(ref)
	return o
}

// Load implements sim.API. It writes directly to etcd, because a scenario sets UIDs, status and
// timestamps that a client cannot set.
func (a *liveAPI) Load(content map[string]any) (*apiserver.Object, error) {
	ref := a.Kinds.RefOf(content)
	switch {
	case ref.Kind == "":
		return nil, fmt.Errorf("objects of kind %v are not deleted after a run: add the kind to scenarioKinds", content["kind"])
	case a.Kinds.Internal(ref.Kind):
		return a.Memory.Load(content)
	}
	whole, err := a.complete(content, a.known(ref))
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(whole)
	if err != nil {
		return nil, err
	}
	put, err := a.Plane.Etcd.Put(a.ctx, prefixOf(a.Kinds, ref.Kind)+ref.Key(), string(data))
	if err != nil {
		return nil, err
	}
	o := a.Adopt(whole, put.Header.Revision)
	a.Publish(o, false)
	return o, nil
}

// Apply implements sim.API. A new object without a status or a UID is created through the API
// server; all others go through Load.
func (a *liveAPI) Apply(content map[string]any) (*apiserver.Object, error) {
	before := a.known(a.Kinds.RefOf(content))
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
	s := apiserver.New(apiserver.Options{Clock: a.Clock, Seed: a.loads, Resources: packs.Simulator().Resources()})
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

// scenarioKinds returns the kinds whose objects are deleted between scenarios. Of other kinds, the
// API server has objects of its own.
func scenarioKinds() realtime.Kinds {
	builtinKinds := []string{"Pod", "Node", "ControllerRevision", "PodDisruptionBudget", "Lease", "PersistentVolume", "PersistentVolumeClaim"}
	k := realtime.Kinds{}
	for _, r := range packs.Simulator().Resources() {
		if r.Kind == facts.KindDataVolume { // no built-in scenario has one, so the real server gets no CRD for it
			continue
		}
		builtin := slices.Contains(builtinKinds, r.Kind)
		if builtin || r.Internal || strings.Contains(r.Group, ".") && !strings.HasSuffix(r.Group, ".k8s.io") {
			k[cmp.Or(r.Key, r.Kind)] = r
		}
	}
	return k
}

// served returns the sorted kinds that the real API server serves.
func served(k realtime.Kinds) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(k)), k.Internal)
}

// prefixOf returns the etcd key prefix of a kind. Nodes are stored under their former name.
func prefixOf(k realtime.Kinds, kind string) string {
	r := k[kind]
	switch {
	case kind == "Node":
		return "/registry/minions/"
	case !strings.Contains(r.Group, ".") || strings.HasSuffix(r.Group, ".k8s.io"):
		return "/registry/" + r.Plural + "/"
	}
	return "/registry/" + r.Group + "/" + r.Plural + "/"
}
