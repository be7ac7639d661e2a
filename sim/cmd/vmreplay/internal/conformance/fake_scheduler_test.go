package conformance

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"pgregory.net/rapid"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/scheduler"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A placement is a scheduler's decision: a node, or the reason why none fits.
type placement struct{ node, message string }

// engineClock forwards to an engine that is created after its server.
type engineClock struct{ engine *engine.Engine }

func (c *engineClock) Elapsed() time.Duration { return c.engine.Elapsed() }
func (c *engineClock) Wall() time.Time        { return c.engine.Wall() }

// placedByFake returns the fake scheduler's placement for a cluster.
func placedByFake(tb testing.TB, c smallCluster, namespace string) placement {
	tb.Helper()
	clock := &engineClock{}
	server := apiserver.New(apiserver.Options{Clock: clock, Seed: 1})
	clock.engine = engine.New(engine.Config{Seed: 1, Start: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), Server: server})
	server.Observe(clock.engine.Committed)
	if _, err := scheduler.New(fakekit.Host{Gate: clock.engine, API: server}, scheduler.Options{}); err != nil {
		tb.Fatal(err)
	}
	load := func(o runtime.Object) {
		if _, err := server.Load(apiserver.ToContent(o)); err != nil {
			tb.Fatal(err)
		}
	}
	for i := range c.nodes {
		load(&c.nodes[i])
	}
	for i := range c.running {
		p := c.running[i].DeepCopy()
		p.Namespace = namespace
		p.Status.Phase = corev1.PodRunning
		load(p)
	}
	clock.engine.Advance(time.Second)
	p := c.pod.DeepCopy()
	p.Namespace = namespace
	load(p)
	clock.engine.Advance(2 * time.Second)
	o, err := server.Get(engine.Ref{Kind: "Pod", Namespace: namespace, Name: p.Name})
	if err != nil {
		tb.Fatal(err)
	}
	return placementOf(apiserver.As[corev1.Pod](o))
}

func placementOf(p *corev1.Pod) placement {
	if p.Spec.NodeName != "" {
		return placement{node: p.Spec.NodeName}
	}
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodScheduled {
			return placement{message: c.Reason + ": " + c.Message}
		}
	}
	return placement{}
}

// TestFakeSchedulerDecides checks that the fake scheduler places the pod of every random cluster or
// gives a reason, and does the same twice.
func TestFakeSchedulerDecides(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		c := drawCluster(r, "c")
		one, two := placedByFake(t, c, "default"), placedByFake(t, c, "default")
		if one != two || one == (placement{}) {
			r.Errorf("want the same node or reason twice, found %+v and %+v", one, two)
		}
	})
}
