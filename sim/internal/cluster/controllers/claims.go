package controllers

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	core "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
)

// setClient is the client of the StatefulSet controller, which creates a pod's claims and lists
// them in the pod in map order. setClient defers the claims and creates them in name order, just
// before the pod. It drops the Events about claims, which are in map order too.
type setClient struct {
	client
	deferred *sync.Map // claims not yet created, by namespace/name
}

func (c setClient) CoreV1() corev1.CoreV1Interface { return setCore{c.client.CoreV1(), c.deferred} }

type setCore struct {
	corev1.CoreV1Interface
	deferred *sync.Map
}

func (c setCore) PersistentVolumeClaims(namespace string) corev1.PersistentVolumeClaimInterface {
	return setClaims{c.CoreV1Interface.PersistentVolumeClaims(namespace), c.deferred}
}

func (c setCore) Pods(namespace string) corev1.PodInterface {
	return setPods{c.CoreV1Interface.Pods(namespace), c.CoreV1Interface.PersistentVolumeClaims(namespace), c.deferred}
}

func (c setCore) Events(namespace string) corev1.EventInterface {
	return setEvents{c.CoreV1Interface.Events(namespace)}
}

type setClaims struct {
	corev1.PersistentVolumeClaimInterface
	deferred *sync.Map
}

func (c setClaims) Create(_ context.Context, claim *core.PersistentVolumeClaim, _ metav1.CreateOptions) (*core.PersistentVolumeClaim, error) {
	c.deferred.Store(claim.Namespace+"/"+claim.Name, claim.DeepCopy())
	return claim, nil
}

type setPods struct {
	corev1.PodInterface
	claims   corev1.PersistentVolumeClaimInterface
	deferred *sync.Map
}

func (p setPods) Create(ctx context.Context, pod *core.Pod, o metav1.CreateOptions) (*core.Pod, error) {
	if err := p.createClaims(ctx, pod); err != nil {
		return nil, err
	}
	return p.PodInterface.Create(ctx, pod, o)
}

func (p setPods) Update(ctx context.Context, pod *core.Pod, o metav1.UpdateOptions) (*core.Pod, error) {
	if err := p.createClaims(ctx, pod); err != nil {
		return nil, err
	}
	return p.PodInterface.Update(ctx, pod, o)
}

// createClaims creates the pod's deferred PVCs, and sorts the pod's volumes that refer to them.
// Those come first in the pod's list of volumes.
func (p setPods) createClaims(ctx context.Context, pod *core.Pod) error {
	volumes := pod.Spec.Volumes
	n := slices.IndexFunc(volumes, func(v core.Volume) bool {
		return v.PersistentVolumeClaim == nil || !strings.HasSuffix(v.PersistentVolumeClaim.ClaimName, "-"+pod.Name)
	})
	if n >= 0 {
		volumes = volumes[:n]
	}
	slices.SortFunc(volumes, func(a, b core.Volume) int { return cmp.Compare(a.Name, b.Name) })
	var errs []error
	for _, v := range volumes {
		if claim, is := p.deferred.LoadAndDelete(pod.Namespace + "/" + v.PersistentVolumeClaim.ClaimName); is {
			_, err := p.claims.Create(ctx, claim.(*core.PersistentVolumeClaim), metav1.CreateOptions{})
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

type setEvents struct{ corev1.EventInterface }

// CreateWithEventNamespace is what client-go's recorder calls.
func (e setEvents) CreateWithEventNamespace(event *core.Event) (*core.Event, error) {
	if inMapOrder(event) {
		return event, nil
	}
	return e.CreateWithEventNamespaceWithContext(context.Background(), event)
}

// PatchWithEventNamespace is what the recorder calls for a message that it has sent before.
func (e setEvents) PatchWithEventNamespace(event *core.Event, patch []byte) (*core.Event, error) {
	if inMapOrder(event) {
		return event, nil
	}
	return e.PatchWithEventNamespaceWithContext(context.Background(), event, patch)
}

// inMapOrder reports whether an Event is about one claim of a pod, or lists the errors of several, as in
// "failed error: [pvc data-db-0 is being deleted, pvc logs-db-0 is being deleted]".
func inMapOrder(event *core.Event) bool {
	return strings.Contains(event.Message, " Claim ") || strings.Contains(event.Message, "error: [")
}
