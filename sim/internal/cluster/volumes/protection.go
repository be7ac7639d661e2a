package volumes

import (
	"errors"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const protector = "volume-protection"

// Protection fakes the controllers that keep a deleted claim while a pod uses it, and a deleted
// volume while it is bound. Kubernetes' own claim controller is nondeterministic: it processes
// claims in batches whose size depends on a race between its workers.
var Protection = fakekit.Define(fakekit.Definition{Name: protector, Process: protector, Stage: fakekit.ControlPlane}, struct{}{}, newProtection)

type protection struct {
	*fakekit.Fake
	users claimUsers
}

func newProtection(s *fakekit.Site, _ struct{}) (fakekit.Process, error) {
	if server, ok := s.API.(interface{ ProtectStorage() }); ok {
		server.ProtectStorage()
	}
	p := &protection{fakekit.New(s.Host, protector), claimUsers{}}
	claims, volumes := p.newQueue(fakekit.KindClaim, p.claim), p.newQueue(fakekit.KindVolume, p.volume)
	return p, errors.Join(
		p.users.follow(s.Host, claims),
		s.Follow(fakekit.KindClaim, func(c engine.Change) { claims(c.Ref.Key()) }),
		s.Follow(fakekit.KindVolume, func(c engine.Change) { volumes(c.Ref.Key()) }),
	)
}

// newQueue creates the queue for a kind. The returned function queues a key if its object needs a
// write.
func (p *protection) newQueue(kind string, writes func(*fakekit.Meta) []fakekit.Write) (consider func(key string)) {
	plan := func(key string) fakekit.Plan {
		o, err := p.API.Get(engine.ParseKey(kind, key))
		if err != nil {
			return fakekit.Plan{}
		}
		return fakekit.Plan{Writes: writes(new(fakekit.MetaOf(o)))}
	}
	queue := p.NewQueue(fakekit.QueueOptions{Kind: kind, Latency: latency.Watch}, plan)
	return func(key string) {
		if plan(key).Due() {
			queue.Add(key)
		}
	}
}

func (p *protection) volume(v *fakekit.Meta) []fakekit.Write {
	return p.syncFinalizer(v, "kubernetes.io/pv-protection", isBound(v))
}

func (p *protection) claim(c *fakekit.Meta) []fakekit.Write {
	used := p.users.any(c.Ref, func(pod *fakekit.Pod) bool { return pod.NodeName != "" && !waitsFor(pod, c) })
	return append(p.syncFinalizer(c, "kubernetes.io/pvc-protection", used), p.updateUnused(c)...)
}

// waitsFor reports whether a pod remains only because it waits for the deletion of its ephemeral
// claim.
func waitsFor(pod *fakekit.Pod, claim *fakekit.Meta) bool {
	grace, deleted := fakekit.Int(pod.Content(), "metadata", "deletionGracePeriodSeconds")
	return deleted && grace == 0 && fakekit.OwnerOf(claim.Content()).UID == pod.UID
}

func isBound(o *fakekit.Meta) bool { return fakekit.String(o.Content(), "status", "phase") == "Bound" }

// syncFinalizer keeps a finalizer on an object until the object is terminating and unused.
func (p *protection) syncFinalizer(o *fakekit.Meta, finalizer string, used bool) []fakekit.Write {
	content := fakekit.Edit(o.Content())
	switch held := o.HasFinalizer(finalizer); {
	case !held && !o.Deleting:
		fakekit.Set(content, append(slices.Clone(o.Finalizers()), finalizer), "metadata", "finalizers")
	case held && o.Deleting && !used:
		fakekit.DropFinalizer(content, finalizer)
	default:
		return nil
	}
	return []fakekit.Write{p.Update(o.Ref, content, "")}
}

// updateUnused sets a bound claim's Unused condition from the pods that refer to it.
func (p *protection) updateUnused(c *fakekit.Meta) []fakekit.Write {
	status, reason, message := "True", "NoPodsUsingPVC", "No pods are currently referencing this PVC"
	if p.users.any(c.Ref, func(pod *fakekit.Pod) bool { return !pod.Final() }) {
		status, reason, message = "False", "PodUsingPVC", "A pod is currently referencing this PVC"
	}
	if c.Deleting || !isBound(c) || fakekit.String(fakekit.Condition(c.Content(), "Unused"), "status") == status {
		return nil
	}
	return []fakekit.Write{p.PatchLive(c.Ref, c.UID, fakekit.Status, func(content map[string]any) bool {
		return fakekit.SetCondition(content, p.Gate.Wall(), "Unused", status, reason, message)
	})}
}
