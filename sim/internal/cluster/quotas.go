package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// quotas fakes the quota controller, which writes a ResourceQuota's limits and usage to its status.
// Without it, a quota limits nothing.
type quotas struct {
	*fakekit.Fake
	server quotaCounter
	queue  *fakekit.Queue
	all    map[string][]engine.Ref // the existing ResourceQuotas, by namespace
}

// A quotaCounter is an API server that can compute quota usage, as the simulated one can.
type quotaCounter interface {
	Observe(f func(engine.Change))
	Recount(quota engine.Ref) error
}

const quotaKind = "ResourceQuota"

var quotasFake = fakekit.Define(fakekit.Definition{Name: "quotas", Process: "resourcequota-controller", Stage: fakekit.ControlPlane},
	struct{}{}, newQuotas)

var _ = implemented.ByFake(quotasFake.Name,
	implemented.Subtree{Kind: quotaKind, At: "spec", Fields: implemented.FieldSet{Honoured: []string{"hard", "scopeSelector", "scopes"}}})

func newQuotas(s *fakekit.Site, _ struct{}) (fakekit.Process, error) {
	server, ok := s.API.(quotaCounter)
	if !ok {
		return nil, fmt.Errorf("want the simulated API server, which can compute quota usage, found a %T", s.API)
	}
	q := &quotas{Fake: fakekit.New(s.Host, "resourcequota-controller"), server: server, all: map[string][]engine.Ref{}}
	q.queue = q.NewQueue(fakekit.QueueOptions{Kind: quotaKind, Latency: 10 * time.Millisecond, Workers: 5}, q.reconcile)
	for _, o := range s.API.List(quotaKind, "") {
		q.onChange(engine.Change{Ref: o.Ref(), After: o})
	}
	server.Observe(q.onChange)
	return q, nil
}

// onChange queues a recount when a quota changes, or when an object's usage may have dropped. The
// API server itself counts new objects and increases.
func (q *quotas) onChange(c engine.Change) {
	if c.Ref.Kind == quotaKind {
		q.onQuotaChange(c)
		return
	}
	if all := q.all[c.Ref.Namespace]; len(all) > 0 && c.Before != nil && (c.After == nil || usageChanged(c.Before, c.After)) {
		for _, quota := range all {
			q.queue.Add(quota.Key())
		}
	}
}

func (q *quotas) onQuotaChange(c engine.Change) {
	others := slices.DeleteFunc(slices.Clone(q.all[c.Ref.Namespace]), func(r engine.Ref) bool { return r == c.Ref })
	if c.After != nil {
		others = append(others, c.Ref)
	}
	q.all[c.Ref.Namespace] = others
	if c.After != nil && (c.Before == nil || !fakekit.Equal(fakekit.Field(c.After.Content(), "spec"), fakekit.Field(c.Before.Content(), "spec"))) {
		q.queue.Add(c.Ref.Key())
	}
}

// usageChanged reports whether an update may have released quota.
func usageChanged(before, after engine.Revision) bool {
	differs := func(path ...string) bool {
		return !fakekit.Equal(fakekit.Field(before.Content(), path...), fakekit.Field(after.Content(), path...))
	}
	switch after.Ref().Kind {
	case fakekit.KindPod:
		return isFinishedPod(after) && !isFinishedPod(before) || differs("spec", "activeDeadlineSeconds") || isResized(before, after)
	case fakekit.KindClaim:
		return differs("spec", "resources") || differs("spec", "volumeAttributesClassName")
	case "Service":
		return differs("spec", "type") || len(fakekit.Items(after.Content(), "spec", "ports")) < len(fakekit.Items(before.Content(), "spec", "ports"))
	}
	return false
}

// isResized reports whether the kubelet has changed the resources of one of a pod's containers.
func isResized(before, after engine.Revision) bool {
	for _, list := range []string{"containerStatuses", "initContainerStatuses"} {
		old := fakekit.Items(before.Content(), "status", list)
		for i, now := range fakekit.Items(after.Content(), "status", list) {
			if i < len(old) && !fakekit.Equal(old[i]["resources"], now["resources"]) {
				return true
			}
		}
	}
	return false
}

// isFinishedPod reports whether r is a pod that has succeeded or failed.
func isFinishedPod(r engine.Revision) bool {
	phase := fakekit.String(r.Content(), "status", "phase")
	return r.Ref().Kind == fakekit.KindPod && (phase == "Succeeded" || phase == "Failed")
}

func (q *quotas) reconcile(key string) fakekit.Plan {
	ref := engine.ParseKey(quotaKind, key)
	if o, err := q.API.Get(ref); err != nil || fakekit.Field(o.Content(), "metadata", "deletionTimestamp") != nil {
		return fakekit.Plan{}
	}
	return fakekit.Plan{Writes: []fakekit.Write{{Verb: "update", Ref: ref, Detail: fakekit.Status, Do: func() (*apiserver.Object, error) {
		return nil, q.server.Recount(ref)
	}}}}
}
