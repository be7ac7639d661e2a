package controllers

import (
	"context"
	"reflect"
	"time"

	"k8s.io/client-go/informers/storage"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/controller/volume/persistentvolume"
)

// binder creates the controller that binds claims to volumes and requests new volumes from drivers.
func binder(c *controllerContext) (loop, error) {
	c.core().PersistentVolumeClaims().Informer()
	c.core().PersistentVolumes().Informer()
	for i, turn := range []time.Duration{claimSlot, volumeSlot} {
		own := &c.informers.all[i].cache
		own.Indexer = staggeredIndexer{own.Indexer, turn}
	}
	b, err := persistentvolume.NewController(c, persistentvolume.ControllerParameters{
		KubeClient: c.client, SyncPeriod: 15 * time.Second, EnableDynamicProvisioning: true,
		VolumeInformer: c.core().PersistentVolumes(), ClaimInformer: c.core().PersistentVolumeClaims(),
		ClassInformer: storage.New(c.informers, "", nil).V1().StorageClasses(), PodInformer: c.core().Pods(), NodeInformer: c.core().Nodes(),
	})
	if err != nil {
		return nil, err
	}
	// Among equally good volumes, the binder picks the first in a private cache, which lists in map
	// order and cannot be injected. Replace it through reflection.
	field := reflect.ValueOf(b).Elem().FieldByName("volumes").FieldByName("store")
	volumes := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*cache.Indexer)
	*volumes = orderedIndexer{*volumes, c.informers.seed}
	return func(ctx context.Context, _ int) { b.Run(ctx) }, combineEventsDeterministically(b)
}

// The binder has a claim worker, a volume worker and a resync loop. They add to each other's queues
// and start more goroutines, so running them concurrently would be nondeterministic. Each starts
// its work with a cache read, which therefore sleeps until a microsecond slot reserved for that
// goroutine.
const (
	claimSlot = (1 + iota) * time.Microsecond
	volumeSlot
	resyncSlot
	slotCycle
)

type staggeredIndexer struct {
	cache.Indexer
	slot time.Duration
}

func (c staggeredIndexer) GetByKey(key string) (any, bool, error) {
	awaitSlot(c.slot)
	return c.Indexer.GetByKey(key)
}

func (c staggeredIndexer) List() []any {
	awaitSlot(resyncSlot)
	return c.Indexer.List()
}

func awaitSlot(turn time.Duration) {
	time.Sleep(slotCycle - (time.Duration(time.Now().UnixNano())-turn)%slotCycle) //nolint:forbidigo // in a bubble, where it is virtual
}
