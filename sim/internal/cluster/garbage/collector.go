package garbage

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// ProcessName is the collector's process name in traces and fault schedules.
const ProcessName = "garbage-collector"

// Options configure the collector.
type Options struct {
	Latency time.Duration `setting:"garbage-collector.latency" pace:"true" about:"time from an owner's deletion until the garbage collector deletes a dependent"`
}

// Fake defines the fake garbage collector for use in scenarios.
var Fake = fakekit.Define(fakekit.Definition{Name: "garbage-collector", Process: ProcessName, Stage: fakekit.Collector},
	Options{Latency: latency.Garbage},
	func(s *fakekit.Site, o Options) (fakekit.Process, error) { return New(s.Host, o) },
)

var _ = implemented.ByFake(Fake.Name)

// A Server is an API server that can enumerate the objects of all kinds, as the simulated one can.
type Server interface {
	All() iter.Seq[*apiserver.Object]
	Resolve(kind schema.GroupVersionKind, namespace, name string) (engine.Ref, bool)
}

// A Collector is a running garbage collector.
type Collector struct {
	*fakekit.Fake
	o      Options
	server Server
	queues map[string]*fakekit.Queue // one work queue per kind
	// owned maps an owner's UID to its dependents, and each dependent to its blockOwnerDeletion.
	owned map[string]map[engine.Ref]bool
	// waiting holds the objects whose deletion waits for the collector, by UID.
	waiting map[string]engine.Revision
	// gone holds the UIDs of owners whose deletion was observed. They are remembered because an
	// owner's CRD may be deleted right after the owner.
	gone map[string]bool
}

// New starts a collector, which first processes the existing objects.
func New(h fakekit.Host, o Options) (*Collector, error) {
	server, ok := h.API.(Server)
	if !ok {
		return nil, fmt.Errorf("want the simulated API server, which can list the objects of all kinds, found a %T", h.API)
	}
	c := &Collector{Fake: fakekit.New(h, ProcessName), o: o, server: server,
		queues: map[string]*fakekit.Queue{}, owned: map[string]map[engine.Ref]bool{}, waiting: map[string]engine.Revision{}, gone: map[string]bool{}}
	var related []engine.Ref
	for object := range server.All() {
		if references(object) != nil || deleting(object) {
			c.link(object)
			related = append(related, object.Ref())
		}
	}
	for _, ref := range related {
		c.enqueue(ref)
	}
	return c, h.Observe(c.onChange)
}

// onChange re-examines the objects that a write can affect: the object itself, its dependents, and
// the owners that wait for it.
func (c *Collector) onChange(change engine.Change) {
	before, after := change.Before, change.After
	if before != nil && after != nil && pendingFinalizer(before) == pendingFinalizer(after) && fakekit.Equal(references(before), references(after)) {
		return
	}
	last, owners := cmp.Or(after, before), ownersOf(before)
	delete(c.waiting, uidOf(last))
	c.gone[uidOf(last)] = after == nil
	for _, o := range owners {
		delete(c.owned[o.uid()], change.Ref)
	}
	if after != nil {
		c.link(after)
		c.enqueue(change.Ref)
	}
	if after == nil || pendingFinalizer(after) != "" {
		for _, dependent := range c.dependents(last) {
			c.enqueue(dependent)
		}
	}
	for _, o := range owners {
		if waits := c.waiting[o.uid()]; waits != nil {
			c.enqueue(waits.Ref())
		}
	}
}

func (c *Collector) link(object engine.Revision) {
	if pendingFinalizer(object) != "" {
		c.waiting[uidOf(object)] = object
	}
	for _, o := range ownersOf(object) {
		if c.owned[o.uid()] == nil {
			c.owned[o.uid()] = map[engine.Ref]bool{}
		}
		c.owned[o.uid()][object.Ref()] = fakekit.Bool(o, blocks)
	}
}

// dependents returns the objects that have the given owner, sorted.
func (c *Collector) dependents(of engine.Revision) []engine.Ref {
	return slices.SortedFunc(maps.Keys(c.owned[uidOf(of)]), func(a, b engine.Ref) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
}

// workers is kube-controller-manager's --concurrent-gc-syncs.
const workers = 20

// enqueue queues an object if it needs a write. The write is computed again when the key is
// processed.
func (c *Collector) enqueue(ref engine.Ref) {
	if len(c.writes(ref)) == 0 {
		return
	}
	if c.queues[ref.Kind] == nil {
		c.queues[ref.Kind] = c.NewQueue(fakekit.QueueOptions{Kind: ref.Kind, Latency: c.o.Latency, Workers: workers}, func(key string) fakekit.Plan {
			return fakekit.Plan{Writes: c.writes(engine.ParseKey(ref.Kind, key))}
		})
	}
	c.queues[ref.Kind].Add(ref.Key())
}
