package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// namespaces fakes the namespace controller: it empties a deleted namespace and then finalizes it.
type namespaces struct {
	*fakekit.Fake
	server namespaceContents
	queue  *fakekit.Queue
}

// namespaceContents is an API server that can list everything in a namespace, as the simulated one
// can.
type namespaceContents interface {
	Inside(namespace string) []engine.Ref
}

const namespaceKind = "Namespace"

// recheckInterval is how long the controller waits for finalizers and terminating pods: half the
// default pod grace period of 30 s, plus one second.
const recheckInterval = 16 * time.Second

var namespacesFake = fakekit.Define(fakekit.Definition{Name: "namespaces", Process: "namespace-controller", Stage: fakekit.ControlPlane},
	struct{}{}, newNamespaces)

var _ = implemented.ByFake(namespacesFake.Name,
	implemented.Subtree{Kind: "Namespace", At: "spec", Fields: implemented.FieldSet{Honoured: []string{"finalizers"}}})

func newNamespaces(s *fakekit.Site, _ struct{}) (fakekit.Process, error) {
	server, ok := s.API.(namespaceContents)
	if !ok {
		return nil, fmt.Errorf("want the simulated API server, which can list the contents of a namespace, found a %T", s.API)
	}
	n := &namespaces{Fake: fakekit.New(s.Host, "namespace-controller"), server: server}
	n.queue = n.NewQueue(fakekit.QueueOptions{Kind: namespaceKind, Latency: 10 * time.Millisecond, Workers: 10}, n.reconcile)
	return n, s.Follow(namespaceKind, func(c engine.Change) {
		if c.After != nil && fakekit.Field(c.After.Content(), "metadata", "deletionTimestamp") != nil {
			n.queue.Add(c.Ref.Name)
		}
	})
}

// reconcile deletes the pods of a terminating namespace, and continues with deleteRest once they
// are gone.
func (n *namespaces) reconcile(name string) fakekit.Plan {
	o, err := n.API.Get(engine.Ref{Kind: namespaceKind, Name: name})
	if err != nil || fakekit.Field(o.Content(), "metadata", "deletionTimestamp") == nil {
		return fakekit.Plan{}
	}
	return fakekit.Plan{Writes: n.deleteAll(n.podsIn(name)), Next: func(*apiserver.Object, error) fakekit.Plan {
		if len(n.podsIn(name)) > 0 {
			return n.recheck(o, nil) // the real controller does not report remaining pods
		}
		return n.deleteRest(o)
	}}
}

// deleteRest deletes the contents of a namespace without pods, and finalizes it once it is empty.
func (n *namespaces) deleteRest(namespace *apiserver.Object) fakekit.Plan {
	name := namespace.Ref().Name
	return fakekit.Plan{Writes: n.deleteAll(n.server.Inside(name)), Next: func(*apiserver.Object, error) fakekit.Plan {
		if left := n.server.Inside(name); len(left) > 0 {
			return n.recheck(namespace, left)
		}
		return fakekit.Plan{Writes: []fakekit.Write{n.finalize(namespace.Ref())}}
	}}
}

func (n *namespaces) podsIn(namespace string) (all []engine.Ref) {
	for _, pod := range n.API.List(fakekit.KindPod, namespace) {
		all = append(all, pod.Ref())
	}
	return all
}

// deleteAll returns the writes that delete those objects that are not terminating yet.
func (n *namespaces) deleteAll(objects []engine.Ref) (writes []fakekit.Write) {
	for _, ref := range objects {
		if !n.isDeleting(ref) {
			w := n.Delete(ref, "", nil)
			w.Continue = true
			writes = append(writes, w)
		}
	}
	return writes
}

// recheck requeues a namespace, and returns the writes that report the given objects as remaining.
func (n *namespaces) recheck(namespace *apiserver.Object, left []engine.Ref) fakekit.Plan {
	n.queue.AddAfter(namespace.Ref().Name, recheckInterval, "what is left in the namespace")
	return fakekit.Plan{Writes: []fakekit.Write{n.reportRemaining(namespace.Ref(), namespace.UID(), left)}}
}

// reportRemaining writes the remaining resources and their finalizers to the namespace's
// conditions.
func (n *namespaces) reportRemaining(ref engine.Ref, uid string, left []engine.Ref) fakekit.Write {
	kinds, finalizers := map[string]int{}, map[string]int{}
	for _, inside := range left {
		o, err := n.API.Get(inside)
		if err != nil {
			continue
		}
		kinds[o.GroupResource().Resource+"."+o.GroupResource().Group]++
		held, _ := fakekit.Field(o.Content(), "metadata", "finalizers").([]any)
		for _, f := range held {
			finalizers[fmt.Sprint(f)]++
		}
	}
	return n.PatchLive(ref, uid, fakekit.Status, func(content map[string]any) (changed bool) {
		for _, c := range [][4]string{
			{"NamespaceDeletionDiscoveryFailure", "False", "ResourcesDiscovered", "All resources successfully discovered"},
			{"NamespaceDeletionGroupVersionParsingFailure", "False", "ParsedGroupVersions", "All legacy kube types successfully parsed"},
			{"NamespaceDeletionContentFailure", "False", "ContentDeleted", "All content successfully deleted, may be waiting on finalization"},
			remaining("NamespaceContentRemaining", kinds, "SomeResourcesRemain", "Some resources are remaining: ", "%s has %d resource instances",
				"ContentRemoved", "All content successfully removed"),
			remaining("NamespaceFinalizersRemaining", finalizers, "SomeFinalizersRemain", "Some content in the namespace has finalizers remaining: ", "%s in %d resource instances",
				"ContentHasNoFinalizers", "All content-preserving finalizers finished"),
		} {
			changed = fakekit.SetCondition(content, n.Gate.Wall(), c[0], c[1], c[2], c[3]) || changed
		}
		return changed
	})
}

// remaining returns the type, status, reason and message of a condition that counts the remaining
// items.
func remaining(kind string, all map[string]int, some, begins, each, none, nothing string) [4]string {
	if len(all) == 0 {
		return [4]string{kind, "False", none, nothing}
	}
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		texts = append(texts, fmt.Sprintf(each, name, all[name]))
	}
	return [4]string{kind, "True", some, begins + strings.Join(texts, ", ")}
}

func (n *namespaces) isDeleting(ref engine.Ref) bool {
	o, err := n.API.Get(ref)
	return err != nil || fakekit.Field(o.Content(), "metadata", "deletionTimestamp") != nil
}

// finalize removes the "kubernetes" finalizer from the namespace's spec.
func (n *namespaces) finalize(ref engine.Ref) fakekit.Write {
	return fakekit.Write{Verb: "update", Ref: ref, Detail: "finalize", Do: func() (*apiserver.Object, error) {
		o, err := n.API.Get(ref)
		if err != nil {
			return nil, err
		}
		content := fakekit.Edit(o.Content())
		spec, _ := content["spec"].(map[string]any)
		held, _ := spec["finalizers"].([]any)
		content["spec"] = map[string]any{"finalizers": slices.DeleteFunc(slices.Clone(held), func(f any) bool { return f == "kubernetes" })}
		return n.API.Update(content, "finalize")
	}}
}
