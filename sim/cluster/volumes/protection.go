package volumes

import (
	"errors"
	"slices"

	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const protector = "volume-protection"

// Protection fakes the controllers that keep a deleted claim while a pod uses it, and a deleted
// volume while it is bound. Kubernetes' own claim controller is nondeterministic: it processes
// claims in batches whose size depends on a race between its workers.
var Protection = standin.Define(standin.Definition{Name: protector, Process: protector, Stage: standin.ControlPlane}, struct{}{}, newProtection)

type protection struct {
	*standin.StandIn
	users claimUsers
}

func newProtection(s *standin.Site, _ struct{}) (standin.Process, error) {
	if server, ok := s.API.(interface{ ProtectStorage() }); ok {
		server.ProtectStorage()
	}
	p := &protection{standin.New(s.Host, protector), claimUsers{}}
	claims, volumes := p.newQueue(standin.KindClaim, p.claim), p.newQueue(standin.KindVolume, p.volume)
	return p, errors.Join(
		p.users.follow(s.Host, claims),
		s.Follow(standin.KindClaim, func(c engine.Change) { claims(c.Ref.Key()) }),
		s.Follow(standin.KindVolume, func(c engine.Change) { volumes(c.Ref.Key()) }),
	)
}

// newQueue creates the queue for a kind. The returned function queues a key if its object needs a
// write.
func (p *protection) newQueue(kind string, writes func(*standin.Meta) []standin.Write) (consider func(key string)) {
	plan := func(key string) standin.Plan {
		o, err := p.API.Get(engine.ParseKey(kind, key))
		if err != nil {
			return standin.Plan{}
		}
		return standin.Plan{Writes: writes(new(standin.MetaOf(o)))}
	}
	queue := p.NewQueue(standin.QueueOptions{Kind: kind, Latency: latency.Watch}, plan)
	return func(key string) {
		if plan(key).Due() {
			queue.Add(key)
		}
	}
}

func (p *protection) volume(v *standin.Meta) []standin.Write {
	return p.syncFinalizer(v, "kubernetes.io/pv-protection", isBound(v))
}

func (p *protection) claim(c *standin.Meta) []standin.Write {
	used := p.users.any(c.Ref, func(pod *standin.Pod) bool { return pod.NodeName != "" && !waitsFor(pod, c) })
	return append(p.syncFinalizer(c, "kubernetes.io/pvc-protection", used), p.updateUnused(c)...)
}

// waitsFor reports whether a pod remains only because it waits for the deletion of its ephemeral
// claim.
func waitsFor(pod *standin.Pod, claim *standin.Meta) bool {
	grace, deleted := standin.Int(pod.Content(), "metadata", "deletionGracePeriodSeconds")
	return deleted && grace == 0 && standin.OwnerOf(claim.Content()).UID == pod.UID
}

func isBound(o *standin.Meta) bool { return standin.String(o.Content(), "status", "phase") == "Bound" }

// syncFinalizer keeps a finalizer on an object until the object is terminating and unused.
func (p *protection) syncFinalizer(o *standin.Meta, finalizer string, used bool) []standin.Write {
	content := standin.Edit(o.Content())
	switch held := o.HasFinalizer(finalizer); {
	case !held && !o.Deleting:
		standin.Set(content, append(slices.Clone(o.Finalizers()), finalizer), "metadata", "finalizers")
	case held && o.Deleting && !used:
		standin.DropFinalizer(content, finalizer)
	default:
		return nil
	}
	return []standin.Write{p.Update(o.Ref, content, "")}
}

// updateUnused sets a bound claim's Unused condition from the pods that refer to it.
func (p *protection) updateUnused(c *standin.Meta) []standin.Write {
	status, reason, message := "True", "NoPodsUsingPVC", "No pods are currently referencing this PVC"
	if p.users.any(c.Ref, func(pod *standin.Pod) bool { return !pod.Final() }) {
		status, reason, message = "False", "PodUsingPVC", "A pod is currently referencing this PVC"
	}
	if c.Deleting || !isBound(c) || standin.String(standin.Condition(c.Content(), "Unused"), "status") == status {
		return nil
	}
	return []standin.Write{p.PatchLive(c.Ref, c.UID, standin.Status, func(content map[string]any) bool {
		return standin.SetCondition(content, p.Gate.Wall(), "Unused", status, reason, message)
	})}
}
