package controllers

import (
	"context"
	"reflect"
	"time"

	"k8s.io/client-go/informers/storage"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/controller/volume/persistentvolume"
)

// binder is the controller that binds claims to volumes, and asks drivers for new ones.
func binder(c *cluster) (loop, error) {
	c.core().PersistentVolumeClaims().Informer()
	c.core().PersistentVolumes().Informer()
	for i, turn := range []time.Duration{claimsTurn, volumesTurn} {
		own := &c.informers.all[i].cache
		own.Indexer = inTurns{own.Indexer, turn}
	}
	b, err := persistentvolume.NewController(c, persistentvolume.ControllerParameters{
		KubeClient: c.client, SyncPeriod: 15 * time.Second, EnableDynamicProvisioning: true,
		VolumeInformer: c.core().PersistentVolumes(), ClaimInformer: c.core().PersistentVolumeClaims(),
		ClassInformer: storage.New(c.informers, "", nil).V1().StorageClasses(), PodInformer: c.core().Pods(), NodeInformer: c.core().Nodes(),
	})
	if err != nil {
		return nil, err
	}
	// Of several volumes that fit equally well it takes the first in a cache of its own, which
	// cannot be handed to it, and lists in the order of a map.
	field := reflect.ValueOf(b).Elem().FieldByName("volumes").FieldByName("store")
	volumes := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*cache.Indexer)
	*volumes = ordered{*volumes, c.informers.seed}
	return func(ctx context.Context, _ int) { b.Run(ctx) }, nil
}

// The binder has a worker for claims, one for volumes, and a loop that queues all of them again. They
// fill each other's queues, and start further goroutines: side by side, no two runs would be alike.
// Each begins its work with a look into a cache, and waits there for a microsecond of its own.
const (
	claimsTurn = (1 + iota) * time.Microsecond
	volumesTurn
	resyncTurn
	round
)

type inTurns struct {
	cache.Indexer
	turn time.Duration
}

func (c inTurns) GetByKey(key string) (any, bool, error) {
	await(c.turn)
	return c.Indexer.GetByKey(key)
}

func (c inTurns) List() []any {
	await(resyncTurn)
	return c.Indexer.List()
}

func await(turn time.Duration) {
	time.Sleep(round - (time.Duration(time.Now().UnixNano())-turn)%round) //nolint:forbidigo // in a bubble, where it is virtual
}
