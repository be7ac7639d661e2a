package garbage

import (
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// writes returns the API writes that the collector must make next for an object. Follow-up work is
// triggered by onChange, as for any other write.
func (c *Collector) writes(ref engine.Ref) []fakekit.Write {
	o, err := c.API.Get(ref)
	if err != nil {
		return nil
	}
	owners := c.classifyOwners(o)
	lost := slices.Concat(owners.gone, owners.waiting)
	switch {
	case len(owners.orphaning) > 0:
		return c.removeOwners(o, owners.orphaning)
	case deleting(o):
		return c.removeFinalizer(o)
	case owners.unknown || len(lost) == 0:
		return nil
	case len(owners.live) > 0:
		return c.removeOwners(o, lost)
	case len(owners.waiting) == 0 || len(c.owned[o.UID()]) == 0:
		return c.remove(o, policies[finalizer(o)])
	case c.mayDeadlock(o):
		return c.unblock(o)
	}
	return c.remove(o, metav1.DeletePropagationForeground)
}

// policies maps an object's finalizer to the propagation policy with which it is deleted.
var policies = map[string]metav1.DeletionPropagation{
	"": metav1.DeletePropagationBackground, orphan: metav1.DeletePropagationOrphan, foreground: metav1.DeletePropagationForeground,
}

// removeFinalizer removes the collector's finalizer once the object has no dependents to wait for.
func (c *Collector) removeFinalizer(o *apiserver.Object) []fakekit.Write {
	held := finalizer(o)
	if held == "" {
		return nil
	}
	for _, blocking := range c.owned[o.UID()] {
		if blocking || held == orphan {
			return nil
		}
	}
	return c.patch(o, func(content map[string]any) { fakekit.DropFinalizer(content, held) })
}

// mayDeadlock reports whether an object blocks an owner's deletion and has a dependent that is
// already in foreground deletion. That dependent could be the owner, in a cycle.
func (c *Collector) mayDeadlock(o *apiserver.Object) bool {
	return slices.ContainsFunc(ownersOf(o), func(o owner) bool { return fakekit.Bool(o, blocks) }) &&
		slices.ContainsFunc(c.dependents(o), func(ref engine.Ref) bool {
			dependent, err := c.API.Get(ref)
			return err == nil && pendingFinalizer(dependent) == foreground
		})
}

func (c *Collector) unblock(o *apiserver.Object) []fakekit.Write {
	return c.editOwners(o, func(o owner) bool {
		o[blocks] = false
		return true
	})
}

func (c *Collector) removeOwners(o *apiserver.Object, uids []string) []fakekit.Write {
	return c.editOwners(o, func(o owner) bool { return !slices.Contains(uids, o.uid()) })
}

func (c *Collector) editOwners(o *apiserver.Object, edit func(owner) (keep bool)) []fakekit.Write {
	return c.patch(o, func(content map[string]any) {
		var kept []any
		for _, reference := range fakekit.Items(content, "metadata", "ownerReferences") {
			if own := maps.Clone(reference); edit(own) {
				kept = append(kept, own)
			}
		}
		fakekit.SetList(content, kept, "metadata", "ownerReferences")
	})
}

func (c *Collector) patch(o *apiserver.Object, change func(content map[string]any)) []fakekit.Write {
	w := c.PatchLive(o.Ref(), o.UID(), "", func(content map[string]any) bool {
		change(content)
		return true
	})
	w.Ignore = apierrors.IsNotFound
	return []fakekit.Write{w}
}

// remove deletes an object, unless its owners have changed by the time of the write.
func (c *Collector) remove(o *apiserver.Object, policy metav1.DeletionPropagation) []fakekit.Write {
	return []fakekit.Write{{Verb: "delete", Ref: o.Ref(), Ignore: apierrors.IsNotFound, Do: func() (*apiserver.Object, error) {
		options := metav1.NewPreconditionDeleteOptions(o.UID())
		options.PropagationPolicy = &policy
		if now, err := c.API.Get(o.Ref()); err == nil && !fakekit.Equal(references(now), references(o)) {
			options.Preconditions.ResourceVersion = new(fakekit.String(o.Content(), "metadata", "resourceVersion"))
		}
		return nil, c.API.Delete(o.Ref(), *options)
	}}}
}
