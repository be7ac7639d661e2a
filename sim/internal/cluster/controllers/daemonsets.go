package controllers

import (
	"context"
	"sync"
	"time"

	apps "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/daemon"
	daemonutil "k8s.io/kubernetes/pkg/controller/daemon/util"
)

// daemonSets constructs the DaemonSet controller, with a rolloutControl that makes its rolling
// updates deterministic.
func daemonSets(c *controllerContext) (loop, error) {
	c.informers.holdUntilWorkersRun(&v1.Node{})
	backOff := flowcontrol.NewBackOff(time.Second, 15*time.Minute)
	d, err := daemon.NewDaemonSetsController(c, c.apps().DaemonSets(), c.apps().ControllerRevisions(), c.core().Pods(), c.core().Nodes(), c.client, backOff)
	if err != nil {
		return nil, err
	}
	podControl, err := fieldOf[controller.PodControlInterface](d)
	if err != nil {
		return nil, err
	}
	podIndexer, err := fieldOf[cache.Indexer](d)
	if err != nil {
		return nil, err
	}
	control := &rolloutControl{
		PodControlInterface: *podControl,
		listers:             rolloutListers{c.core().Nodes().Lister(), c.apps().ControllerRevisions().Lister()},
		listed:              map[string][]any{},
	}
	*podControl = control
	*podIndexer = reportingIndexer{*podIndexer, control}
	return c.loopOf(d, nil)
}

// A rolloutControl creates and deletes pods for the DaemonSet controller.
//
// In a rolling update, the controller chooses among equivalent old pods in map order. It still
// decides when to replace pods and how many, but rolloutControl exchanges each chosen pod for the
// next equivalent pod in the order of the cache, which depends only on the run's seed. A wrapper of
// the client could not do this, because the controller's Events would name the original pod.
type rolloutControl struct {
	controller.PodControlInterface
	listers rolloutListers

	// The controller creates and deletes pods concurrently.
	mutex sync.Mutex
	// listed holds the pods that the controller last read for each key of the index of owners. The
	// cache itself is unsuitable, because it changes between two batches of requests.
	listed map[string][]any
	// candidates is computed from listed when it is first needed, and is nil until then.
	candidates *rolloutCandidates
}

// DeletePod implements controller.PodControlInterface.
func (r *rolloutControl) DeletePod(ctx context.Context, namespace, name string, owner runtime.Object) error {
	substitute, err := r.exchange(ctx, owner, func(old oldPod) bool { return old.name == name })
	if err != nil {
		return err
	}
	if substitute != nil {
		name = substitute.name
	}
	return r.PodControlInterface.DeletePod(ctx, namespace, name, owner)
}

// CreatePods implements controller.PodControlInterface. With maxSurge, the controller creates a new
// pod on the node of an old pod.
func (r *rolloutControl) CreatePods(ctx context.Context, namespace string, template *v1.PodTemplateSpec, owner runtime.Object, reference *metav1.OwnerReference) error {
	node, err := daemonutil.GetTargetNodeName(&v1.Pod{Spec: template.Spec})
	if err != nil {
		return err
	}
	substitute, err := r.exchange(ctx, owner, func(old oldPod) bool { return old.node == node })
	if err != nil {
		return err
	}
	if substitute != nil {
		template = template.DeepCopy()
		template.Spec.Affinity = daemonutil.ReplaceDaemonSetPodNodeNameNodeAffinity(template.Spec.Affinity, substitute.node)
	}
	return r.PodControlInterface.CreatePods(ctx, namespace, template, owner, reference)
}

// exchange returns the pod to replace instead of the pod that the controller chose, or nil if the
// request is not part of a rolling update.
func (r *rolloutControl) exchange(ctx context.Context, owner runtime.Object, chosen func(oldPod) bool) (*oldPod, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.candidates == nil {
		set := owner.(*apps.DaemonSet)
		candidates, err := r.listers.candidates(ctx, set, r.listedPods(set))
		if err != nil {
			return nil, err
		}
		r.candidates = candidates
	}
	return r.candidates.takeEquivalent(chosen), nil
}

// listedPods returns the pods of a DaemonSet and the orphans that it might adopt, as the controller
// last read them.
func (r *rolloutControl) listedPods(set *apps.DaemonSet) []*v1.Pod {
	owner := metav1.NewControllerRef(set, apps.SchemeGroupVersion.WithKind("DaemonSet"))
	var pods []*v1.Pod
	for _, reference := range []*metav1.OwnerReference{owner, nil} {
		for _, object := range r.listed[controller.PodControllerIndexKey(set.Namespace, reference)] {
			pods = append(pods, object.(*v1.Pod))
		}
	}
	return pods
}

// recordListing notes the pods that the controller read. Each of its decisions starts with a listing.
func (r *rolloutControl) recordListing(key string, pods []any) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.listed[key] = pods
	r.candidates = nil
}

// A reportingIndexer is a cache of pods that reports each listing by owner to a rolloutControl.
type reportingIndexer struct {
	cache.Indexer
	control *rolloutControl
}

func (i reportingIndexer) ByIndex(name, key string) ([]any, error) {
	pods, err := i.Indexer.ByIndex(name, key)
	if name == controller.PodControllerIndex {
		i.control.recordListing(key, pods)
	}
	return pods, err
}
