package garbage

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// ProcessName is the process of the collector.
const ProcessName = "garbage-collector"

// Options are what may be set of the collector.
type Options struct {
	Latency time.Duration `setting:"garbage-collector.latency" pace:"true" about:"how long the garbage collector takes from an owner's end to the deletion of a dependent"`
}

// StandIn is the collector, for stories.
var StandIn = standin.Define(standin.Definition{Name: "garbage-collector", Process: ProcessName, Stage: standin.Collector},
	Options{Latency: latency.Garbage},
	func(s *standin.Site, o Options) (standin.Process, error) { return New(s.Host, o) },
)

// A Server is an API server that shows all of its kinds at once: the simulated one.
type Server interface {
	All() iter.Seq[*apiserver.Object]
	Resolve(kind schema.GroupVersionKind, namespace, name string) (engine.Ref, bool)
}

// A Collector is a running garbage collector.
type Collector struct {
	*standin.StandIn
	o      Options
	server Server
	queues map[string]*standin.Queue // by kind
	// owned are the objects that name a UID as their owner, and whether they block its deletion.
	owned map[string]map[engine.Ref]bool
	// waiting are the objects whose deletion waits for the collector, by UID.
	waiting map[string]engine.Revision
	// gone are the UIDs of owners that were seen to go: their kind may go right after them.
	gone map[string]bool
}

// New starts a collector, which first looks at what is there already.
func New(h standin.Host, o Options) (*Collector, error) {
	server, ok := h.API.(Server)
	if !ok {
		return nil, fmt.Errorf("want the simulated API server, which shows all of its objects, found a %T", h.API)
	}
	c := &Collector{StandIn: standin.New(h, ProcessName), o: o, server: server,
		queues: map[string]*standin.Queue{}, owned: map[string]map[engine.Ref]bool{}, waiting: map[string]engine.Revision{}, gone: map[string]bool{}}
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

// seen looks at all for whom a write can have changed something: the object, those that it owns,
// and those that waited for it.
func (c *Collector) onChange(change engine.Change) {
	before, after := change.Before, change.After
	if before != nil && after != nil && pendingFinalizer(before) == pendingFinalizer(after) && standin.Equal(references(before), references(after)) {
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
		c.owned[o.uid()][object.Ref()] = standin.Bool(o, blocks)
	}
}

// dependents are the objects that name one as their owner, in order.
func (c *Collector) dependents(of engine.Revision) []engine.Ref {
	return slices.SortedFunc(maps.Keys(c.owned[uidOf(of)]), func(a, b engine.Ref) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
}

// workers is kube-controller-manager's --concurrent-gc-syncs.
const workers = 20

// consider queues an object if something is to be done about it. What that is, is decided anew
// when its turn has come.
func (c *Collector) enqueue(ref engine.Ref) {
	if len(c.writes(ref)) == 0 {
		return
	}
	if c.queues[ref.Kind] == nil {
		c.queues[ref.Kind] = c.NewQueue(standin.QueueOptions{Kind: ref.Kind, Latency: c.o.Latency, Workers: workers}, func(key string) standin.Plan {
			return standin.Plan{Writes: c.writes(engine.ParseKey(ref.Kind, key))}
		})
	}
	c.queues[ref.Kind].Add(ref.Key())
}
