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
