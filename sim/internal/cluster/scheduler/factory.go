package scheduler

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/informers/core"
	corev1informers "k8s.io/client-go/informers/core/v1"
	listers "k8s.io/client-go/listers/core/v1"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// factory implements the part of an informer factory that the plugins use: namespaces and claims.
// The real factory would link the informers and clients of every kind into the program.
type factory struct {
	informers.SharedInformerFactory
	core.Interface
	namespaces namespaces
	claims     *claimCache
}

func (f factory) Core() core.Interface          { return f }
func (f factory) V1() corev1informers.Interface { return coreKinds{of: f} }

type coreKinds struct {
	corev1informers.Interface
	of factory
}

func (k coreKinds) Namespaces() corev1informers.TypedNamespaceInformer { return k.of.namespaces }

func (k coreKinds) PersistentVolumeClaims() corev1informers.TypedPersistentVolumeClaimInformer {
	return k.of.claims
}

type namespaces struct {
	corev1informers.TypedNamespaceInformer
	known toolscache.Indexer
}

func (n namespaces) Lister() listers.NamespaceLister { return listers.NewNamespaceLister(n.known) }

// A claimCache looks up PVCs in the scheduler's cache, which exists once a pod has claims.
type claimCache struct {
	corev1informers.TypedPersistentVolumeClaimInformer
	toolscache.Indexer
	view *fakekit.View[corev1.PersistentVolumeClaim]
}

func (c *claimCache) Lister() listers.PersistentVolumeClaimLister {
	return listers.NewPersistentVolumeClaimLister(c)
}

func (c *claimCache) GetByKey(key string) (any, bool, error) {
	claim := c.view.Get(key)
	return claim, claim != nil, nil
}
