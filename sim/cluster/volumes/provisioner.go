package volumes

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	storage "k8s.io/component-helpers/storage/volume"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const provisioner = "volume-provisioner"

type options struct {
	Latency time.Duration `setting:"volumes.latency" about:"how long it takes to provision, expand or delete a volume"`
}

// StandIn defines the fake storage driver, which serves all storage classes, for use in scenarios.
var StandIn = standin.Define(
	standin.Definition{Name: "volumes", Process: provisioner, Stage: standin.ControlPlane, Brings: []string{"persistentvolume-binder-controller"}},
	options{Latency: latency.Volume}, newDriver)

type driver struct {
	*standin.StandIn
	claims  *standin.View[corev1.PersistentVolumeClaim]
	volumes *standin.View[corev1.PersistentVolume]
	users   claimUsers
	queue   *standin.Queue // work queue of PVC keys
}

func newDriver(s *standin.Site, o options) (_ standin.Process, err error) {
	d := &driver{StandIn: standin.New(s.Host, provisioner), users: claimUsers{}}
	d.queue = d.NewQueue(standin.QueueOptions{Kind: standin.KindClaim, Latency: o.Latency, Workers: 100}, d.reconcile)
	d.claims, err = standin.Watch(d.StandIn, standin.KindClaim, apiserver.WatchOptions{}, apiserver.As[corev1.PersistentVolumeClaim],
		func(ev standin.Event[corev1.PersistentVolumeClaim]) { d.enqueue(ev.Key) })
	if err != nil {
		return nil, err
	}
	released := d.NewQueue(standin.QueueOptions{Kind: standin.KindVolume, Latency: o.Latency, Workers: 100}, d.reclaim)
	d.volumes, err = standin.Watch(d.StandIn, standin.KindVolume, apiserver.WatchOptions{}, apiserver.As[corev1.PersistentVolume],
		func(ev standin.Event[corev1.PersistentVolume]) {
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

func (d *driver) reconcile(key string) standin.Plan {
	switch claim := d.claims.Get(key); {
	case claim == nil || claim.DeletionTimestamp != nil:
		return standin.Plan{}
	case claim.Spec.VolumeName == "":
		return d.provision(claim)
	default:
		return standin.Plan{Writes: d.expand(claim)}
	}
}

// provision creates a volume for a claim once the binder has found none and requests one. Drivers
// do not provision claims with a selector.
func (d *driver) provision(claim *corev1.PersistentVolumeClaim) standin.Plan {
	name, asked := "pvc-"+string(claim.UID), claim.Annotations[storage.AnnStorageProvisioner]
	if asked == "" || claim.Spec.Selector != nil || d.volumes.Get(name) != nil {
		return standin.Plan{}
	}
	found, err := d.API.Get(engine.Ref{Kind: standin.KindClass, Name: storage.GetPersistentVolumeClaimClass(claim)})
	if err != nil {
		return standin.Plan{Err: err}
	}
	class := apiserver.As[storagev1.StorageClass](found)
	node := claim.Annotations[storage.AnnSelectedNode]
	if node == "" && *class.VolumeBindingMode == storagev1.VolumeBindingWaitForFirstConsumer {
		return standin.Plan{}
	}
	create := d.Create(engine.Ref{Kind: standin.KindVolume, Name: name}, apiserver.ToContent(&corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{storage.AnnDynamicallyProvisioned: asked}},
		Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: driverName(asked), VolumeHandle: name}},

			ClaimRef:    &corev1.ObjectReference{APIVersion: "v1", Kind: standin.KindClaim, Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID},
			Capacity:    corev1.ResourceList{corev1.ResourceStorage: *claim.Spec.Resources.Requests.Storage()},
			AccessModes: claim.Spec.AccessModes, VolumeMode: claim.Spec.VolumeMode, VolumeAttributesClassName: claim.Spec.VolumeAttributesClassName,
			StorageClassName: class.Name, MountOptions: class.MountOptions, PersistentVolumeReclaimPolicy: *class.ReclaimPolicy,
			NodeAffinity: d.affinity(class, node),
		},
	}))
	create.Ignore = apierrors.IsAlreadyExists
	return standin.Plan{Writes: []standin.Write{create}}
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
	for _, o := range d.API.List(standin.KindNode, "") {
		if o.Ref().Name == node {
			return standin.LabelsOf(o.Content())[corev1.LabelTopologyZone]
		}
	}
	return ""
}

// reclaim deletes a dynamically provisioned volume after its claim is gone.
func (d *driver) reclaim(name string) standin.Plan {
	v := d.volumes.Get(name)
	if v == nil || v.DeletionTimestamp != nil || v.Status.Phase != corev1.VolumeReleased ||
		v.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimDelete || v.Annotations[storage.AnnDynamicallyProvisioned] == "" {
		return standin.Plan{}
	}
	return standin.Plan{Writes: []standin.Write{d.Delete(engine.Ref{Kind: standin.KindVolume, Name: name}, string(v.UID), nil)}}
}
