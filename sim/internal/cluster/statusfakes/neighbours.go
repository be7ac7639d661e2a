// Package statusfakes fakes controllers of other programs, as far as the controller under test waits for
// them: they report a status, and remove their finalizer from an object that is being deleted.
package statusfakes

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Name is the fake's name, and Process its process name in traces and fault schedules.
const (
	Name    = "neighbours"
	Process = "neighbour"
)

// delay is how long a neighbour takes to react.
const delay = 2 * time.Second

// A Neighbour describes what an absent controller does to every object of one kind.
type Neighbour struct {
	Kind *apiserver.Resource
	// Status holds the status fields that it sets once for each generation. It may be nil.
	Status map[string]any
	// Finalizer is the finalizer that it removes, or "".
	Finalizer string
}

// Fake returns the definition of a fake that plays the given neighbours.
func Fake(all []Neighbour) fakekit.Definition {
	return fakekit.Define(fakekit.Definition{Name: Name, Process: Process, Stage: fakekit.ControlPlane}, struct{}{},
		func(s *fakekit.Site, _ struct{}) (fakekit.Process, error) {
			process := fakekit.New(s.Host, Process)
			for _, n := range all {
				c := &controller{Fake: process, Neighbour: n, handled: map[string]int64{}}
				if _, err := fakekit.Watch(process, cmp.Or(n.Kind.Key, n.Kind.Kind), apiserver.WatchOptions{}, metaOf, c.onEvent); err != nil {
					return nil, err
				}
			}
			return process, nil
		})
}

func metaOf(r engine.Revision) *fakekit.Meta { m := fakekit.MetaOf(r); return &m }

// A controller plays one Neighbour.
type controller struct {
	*fakekit.Fake
	Neighbour
	// handled holds, by UID, the generation for which the status is set or about to be. Writing it only
	// once avoids a fight with a controller that writes the same fields.
	handled map[string]int64
}

func (c *controller) onEvent(ev fakekit.Event[fakekit.Meta]) {
	o := ev.New
	switch {
	case o == nil:
		delete(c.handled, ev.Old.UID)
	case o.Deleting:
		if c.holds(o) && !c.holds(ev.Old) {
			c.later(o, "remove finalizer", "", c.removeFinalizer)
		}
	case c.Status != nil && c.serves(o):
		generation, _ := fakekit.Int(o.Content(), "metadata", "generation")
		if last, seen := c.handled[o.UID]; seen && last >= generation {
			return
		}
		c.handled[o.UID] = generation
		subresource := ""
		if c.Kind.Status {
			subresource = fakekit.Status
		}
		c.later(o, "set status", subresource, c.setStatus)
	}
}

// serves reports whether o may have the neighbour's status. Of Services, only those of the type LoadBalancer
// get a load balancer.
func (c *controller) serves(o *fakekit.Meta) bool {
	return c.Kind.Kind != "Service" || c.Status["loadBalancer"] == nil || IsLoadBalancer(o.Content())
}

// IsLoadBalancer reports whether an object is a Service of the type LoadBalancer.
func IsLoadBalancer(content map[string]any) bool {
	return content["apiVersion"] == "v1" && content["kind"] == "Service" && fakekit.String(content, "spec", "type") == "LoadBalancer"
}

// holds reports whether the neighbour's finalizer delays the deletion of o, which may be nil.
func (c *controller) holds(o *fakekit.Meta) bool {
	return o != nil && o.Deleting && o.HasFinalizer(c.Finalizer)
}

// later changes an object after the neighbour's delay.
func (c *controller) later(o *fakekit.Meta, what, subresource string, change func(map[string]any) bool) {
	c.Timer(o.Ref, what, delay, func() {
		c.Run([]fakekit.Write{c.PatchLive(o.Ref, o.UID, subresource, change)}, nil)
	})
}

func (c *controller) removeFinalizer(content map[string]any) bool {
	before := jsonobj.List(content, "metadata", "finalizers")
	after := slices.DeleteFunc(slices.Clone(before), func(name any) bool { return name == c.Finalizer })
	fakekit.SetList(content, after, "metadata", "finalizers")
	return len(after) < len(before)
}

func (c *controller) setStatus(content map[string]any) bool {
	before := fakekit.Map(content, "status")
	after, wanted := map[string]any{}, runtime.DeepCopyJSON(c.Status)
	// Without a status subresource, the write itself starts a generation, so none can be observed.
	if generation, _ := fakekit.Int(content, "metadata", "generation"); c.Kind.Status {
		observe(wanted, generation)
		for _, condition := range fakekit.Items(wanted, "conditions") {
			observe(condition, generation)
		}
	}
	maps.Copy(after, before)
	maps.Copy(after, wanted)
	content["status"] = after
	return !fakekit.Equal(before, after)
}

// observe updates the field observedGeneration if there is one.
func observe(fields map[string]any, generation int64) {
	if _, has := fields["observedGeneration"]; has {
		fields["observedGeneration"] = generation
	}
}
