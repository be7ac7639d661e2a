package volumes

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	storage "k8s.io/component-helpers/storage/volume"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const provisioner = "volume-provisioner"

type options struct {
	Latency time.Duration `setting:"volumes.latency" about:"how long it takes to provision, expand or delete a volume"`
}

// Fake defines the fake storage driver, which serves all storage classes, for use in scenarios.
var Fake = fakekit.Define(
	fakekit.Definition{Name: "volumes", Process: provisioner, Stage: fakekit.ControlPlane, Brings: []string{"persistentvolume-binder-controller"}},
	options{Latency: latency.Volume}, newDriver)

// DefaultClass returns the default StorageClass of a working cluster.
func DefaultClass() map[string]any {
	return map[string]any{
		"apiVersion": "storage.k8s.io/v1", "kind": fakekit.KindClass,
		"metadata":    map[string]any{"name": "standard", "annotations": map[string]any{"storageclass.kubernetes.io/is-default-class": "true"}},
		"provisioner": "volumes.example", "allowVolumeExpansion": true,
	}
}

type driver struct {
	*fakekit.Fake
	claims  *fakekit.View[corev1.PersistentVolumeClaim]
	volumes *fakekit.View[corev1.PersistentVolume]
	users   claimUsers
	queue   *fakekit.Queue // work queue of PVC keys
}

func newDriver(s *fakekit.Site, o options) (_ fakekit.Process, err error) {
	d := &driver{Fake: fakekit.New(s.Host, provisioner), users: claimUsers{}}
	d.queue = d.NewQueue(fakekit.QueueOptions{Kind: fakekit.KindClaim, Latency: o.Latency, Workers: 100}, d.reconcile)
	d.claims, err = fakekit.Watch(d.Fake, fakekit.KindClaim, apiserver.WatchOptions{}, apiserver.As[corev1.PersistentVolumeClaim],
		func(ev fakekit.Event[corev1.PersistentVolumeClaim]) { d.enqueue(ev.Key) })
	if err != nil {
		return nil, err
	}
	released := d.NewQueue(fakekit.QueueOptions{Kind: fakekit.KindVolume, Latency: o.Latency, Workers: 100}, d.reclaim)
	d.volumes, err = fakekit.Watch(d.Fake, fakekit.KindVolume, apiserver.WatchOptions{}, apiserver.As[corev1.PersistentVolume],
		func(ev fakekit.Event[corev1.PersistentVolume]) {
			if d.reclaim(ev.Key).Due() {
				released.Add(ev.Key)
			}
		})
	if err != nil {
		return nil, err
	}
	return d, d.users.follow(s.Host, d.enqueue)
}

func (d *driver) enqueue(claim string) {
	if d.reconcile(claim).Due() {
		d.queue.Add(claim)
	}
}

func (d *driver) reconcile(key string) fakekit.Plan {
	switch claim := d.claims.Get(key); {
	case claim == nil || claim.DeletionTimestamp != nil:
		return fakekit.Plan{}
	case claim.Spec.VolumeName == "":
		return d.provision(claim)
	default:
		return fakekit.Plan{Writes: d.expand(claim)}
	}
}

// provision creates a volume for a claim once the binder has found none and requests one. Drivers
// do not provision claims with a selector.
func (d *driver) provision(claim *corev1.PersistentVolumeClaim) fakekit.Plan {
	name, asked := "pvc-"+string(claim.UID), claim.Annotations[storage.AnnStorageProvisioner]
	if asked == "" || claim.Spec.Selector != nil || d.volumes.Get(name) != nil {
		return fakekit.Plan{}
	}
	found, err := d.API.Get(engine.Ref{Kind: fakekit.KindClass, Name: storage.GetPersistentVolumeClaimClass(claim)})
	if err != nil {
		return fakekit.Plan{Err: err}
	}
	class := apiserver.As[storagev1.StorageClass](found)
	node := claim.Annotations[storage.AnnSelectedNode]
	if node == "" && *class.VolumeBindingMode == storagev1.VolumeBindingWaitForFirstConsumer {
		return fakekit.Plan{}
	}
	create := d.Create(engine.Ref{Kind: fakekit.KindVolume, Name: name}, apiserver.ToContent(&corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{storage.AnnDynamicallyProvisioned: asked}},
		Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: driverName(asked), VolumeHandle: name}},

			ClaimRef:    &corev1.ObjectReference{APIVersion: "v1", Kind: fakekit.KindClaim, Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID},
			Capacity:    corev1.ResourceList{corev1.ResourceStorage: *claim.Spec.Resources.Requests.Storage()},
			AccessModes: claim.Spec.AccessModes, VolumeMode: claim.Spec.VolumeMode, VolumeAttributesClassName: claim.Spec.VolumeAttributesClassName,
			StorageClassName: class.Name, MountOptions: class.MountOptions, PersistentVolumeReclaimPolicy: *class.ReclaimPolicy,
			NodeAffinity: d.affinity(class, node),
		},
	}))
	create.Ignore = apierrors.IsAlreadyExists
	return fakekit.Plan{Writes: []fakekit.Write{create}}
}

// driverName converts a provisioner name to a valid CSI driver name.
var driverName = strings.NewReplacer("/", ".", "_", "-").Replace

// affinity restricts a volume to the zone of the selected node, as cloud providers do. Without a
// selected node, it uses the class's first allowed topology.
func (d *driver) affinity(class *storagev1.StorageClass, node string) *corev1.VolumeNodeAffinity {
	var term corev1.NodeSelectorTerm
	within := func(label string, values ...string) {
		term.MatchExpressions = append(term.MatchExpressions, corev1.NodeSelectorRequirement{Key: label, Operator: corev1.NodeSelectorOpIn, Values: values})
	}
	if zone := d.zoneOf(node); zone != "" {
		within(corev1.LabelTopologyZone, zone)
	} else if node == "" && len(class.AllowedTopologies) > 0 {
		for _, e := range class.AllowedTopologies[0].MatchLabelExpressions {
			within(e.Key, e.Values...)
		}
	}
	if term.MatchExpressions == nil {
		return nil
	}
	return &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}}}
}

func (d *driver) zoneOf(node string) string {
	for _, o := range d.API.List(fakekit.KindNode, "") {
		if o.Ref().Name == node {
			return fakekit.LabelsOf(o.Content())[corev1.LabelTopologyZone]
		}
	}
	return ""
}

// reclaim deletes a dynamically provisioned volume after its claim is gone.
func (d *driver) reclaim(name string) fakekit.Plan {
	v := d.volumes.Get(name)
	if v == nil || v.DeletionTimestamp != nil || v.Status.Phase != corev1.VolumeReleased ||
		v.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimDelete || v.Annotations[storage.AnnDynamicallyProvisioned] == "" {
		return fakekit.Plan{}
	}
	return fakekit.Plan{Writes: []fakekit.Write{d.Delete(engine.Ref{Kind: fakekit.KindVolume, Name: name}, string(v.UID), nil)}}
}
