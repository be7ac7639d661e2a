package migration

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/tools/cache"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

// Resync periods. Upstream picks the migration resync period at random between 12 and 24 hours. The
// model fixes it, because a random value would differ between runs and a resync has no effect on
// either informer.
const (
	podResync       = 0
	migrationResync = 12 * time.Hour
)

// Names of the informers' indexes.
const (
	byMigration = "migration" // pods, by the UID of the migration they were created for
	byUID       = "uid"       // migrations, by their own UID
	byVM        = "vm"        // pods and migrations, by "namespace/VM"
)

func newPodInformer(c clients) cache.SharedIndexInformer {
	return cache.NewSharedIndexInformer(
		newListWatch(c.core, podResource),
		&corev1.Pod{}, podResync,
		cache.Indexers{
			byMigration: indexBy(migrationUID),
			byVM:        indexBy(vmOfPod),
		})
}

func newMigrationInformer(c clients) cache.SharedIndexInformer {
	return cache.NewSharedIndexInformer(
		newListWatch(c.kubevirt, migrationResource),
		&kubevirtv1.VirtualMachineInstanceMigration{}, migrationResync,
		cache.Indexers{
			byUID: indexBy(func(m *kubevirtv1.VirtualMachineInstanceMigration) string { return string(m.UID) }),
			byVM:  indexBy(vmOfMigration),
		})
}

// listWatch makes an informer list first and then watch, as client-go 0.34 does in the upstream
// controller. Later versions stream the list through the watch and pass its objects to the handlers
// in random order.
type listWatch struct{ *cache.ListWatch }

func newListWatch(c cache.Getter, resource string) cache.ListerWatcher {
	return listWatch{cache.NewListWatchFromClient(c, resource, metav1.NamespaceAll, fields.Everything())}
}

// IsWatchListSemanticsUnSupported tells client-go not to stream the list.
func (listWatch) IsWatchListSemanticsUnSupported() bool { return true }

// indexBy returns an index function with one value per object. Objects whose value is empty are not
// indexed.
func indexBy[T any](value func(T) string) cache.IndexFunc {
	return func(obj any) ([]string, error) {
		if o, ok := obj.(T); ok {
			if v := value(o); v != "" {
				return []string{v}, nil
			}
		}
		return nil, nil
	}
}

// addEventHandlers registers the informer event handlers that enqueue keys.
func (c *Controller) addEventHandlers() error {
	onMigration := cache.ResourceEventHandlerFuncs{
		AddFunc:    func(obj any) { c.enqueueMigration(obj) },
		UpdateFunc: c.migrationUpdated,
	}
	onPod := cache.ResourceEventHandlerFuncs{
		DeleteFunc: func(obj any) { c.podDeleted(unwrapTombstone(obj)) },
	}
	if c.variant == Wake {
		onMigration.UpdateFunc = func(before, after any) {
			c.migrationUpdated(before, after)
			c.migrationEnded(before, after)
		}
		onMigration.DeleteFunc = func(obj any) { c.migrationDeleted(unwrapTombstone(obj)) }
		onPod.AddFunc = func(obj any) { c.wakeMigration(obj) }
		onPod.UpdateFunc = c.podUpdated
	}
	if _, err := c.migrations.AddEventHandler(onMigration); err != nil {
		return err
	}
	_, err := c.pods.AddEventHandler(onPod)
	return err
}

func (c *Controller) enqueueMigration(obj any) {
	if m, ok := obj.(*kubevirtv1.VirtualMachineInstanceMigration); ok {
		c.migrationQueue.Add(cache.MetaObjectToName(m).String())
	}
}

func (c *Controller) migrationUpdated(before, after any) {
	old, _ := before.(*kubevirtv1.VirtualMachineInstanceMigration)
	m, _ := after.(*kubevirtv1.VirtualMachineInstanceMigration)
	if old == nil || m == nil {
		return
	}
	if m.DeletionTimestamp != nil || m.Status.Phase != old.Status.Phase {
		c.enqueueMigration(m)
	}
}

func (c *Controller) podDeleted(obj any) {
	pod, ok := obj.(*corev1.Pod)
	if !ok {
		return
	}
	if vm := vmOfPod(pod); vm != "" {
		if pod.DeletionTimestamp == nil {
			c.vanished.Store(vm, true)
		}
		c.podQueue.Add(vm) // in variant Wake, the handler also enqueues the VM's migrations
	} else if c.variant == Wake {
		c.wakeMigration(pod)
	}
}

// unwrapTombstone returns the object inside a tombstone, which an informer delivers when a relist
// reveals a deletion.
func unwrapTombstone(obj any) any {
	if tombstone, ok := obj.(cache.DeletedFinalStateUnknown); ok {
		return tombstone.Obj
	}
	return obj
}

// Values of the pod label kubevirt.io.
const (
	launcher   = "virt-launcher" // a pod that runs a VM
	attachment = "hotplug-disk"  // a pod that attaches a hot-plugged volume to a launcher's node
)

// migrationUID returns the UID of the migration that the pod was created for, or "".
func migrationUID(pod *corev1.Pod) string { return pod.Labels[kubevirtv1.MigrationJobLabel] }

// vmOfPod returns the "namespace/VM" key of a launcher pod, or "" for any other pod.
func vmOfPod(pod *corev1.Pod) string {
	app, labelled := pod.Labels[kubevirtv1.AppLabel]
	if labelled && app != launcher {
		return ""
	}
	if name := pod.Labels[kubevirtv1.DeprecatedVirtualMachineNameLabel]; name != "" {
		return vmKey(pod.Namespace, name)
	}
	for _, owner := range pod.OwnerReferences {
		if labelled && owner.Kind == "VirtualMachineInstance" {
			return vmKey(pod.Namespace, owner.Name)
		}
	}
	return ""
}

func vmOfMigration(m *kubevirtv1.VirtualMachineInstanceMigration) string {
	return vmKey(m.Namespace, m.Spec.VMIName)
}

// vmKey returns the key of a VM in queues and in the ports' external IDs. A VM and its VMI have the
// same name.
func vmKey(namespace, name string) string { return namespace + "/" + name }
