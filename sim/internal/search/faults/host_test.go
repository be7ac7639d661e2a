package faults

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// host is a controller that keeps a record (a ConfigMap) for each pod, and labels the pods on a
// drained node so that they leave. It has two races. It creates the record before it adds its
// finalizer, so the record of a pod that is deleted early leaks. Node events trigger no reconcile,
// so it misses a node that is drained late. Only variant "logs" logs anything.
var host = run.RunnableController{Type: run.TypeTree, Variants: []string{"none", "logs", "all"}, Run: func(ctx context.Context, env *agent.Env, variant string) error {
	client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
	if err != nil {
		return err
	}
	queue, factory := sim.Queue(env, "guests"), informers.NewSharedInformerFactory(client, 0)
	pods, nodes := factory.Core().V1().Pods(), factory.Core().V1().Nodes().Lister()
	enqueue := func(o any) { queue.Add(o.(*corev1.Pod).Name) }
	if _, err := pods.Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, o any) { enqueue(o) }}); err != nil {
		return err
	}
	factory.Start(ctx.Done())
	defer factory.Shutdown()
	factory.WaitForCacheSync(ctx.Done())
	context.AfterFunc(ctx, queue.ShutDown)
	for name, down := queue.Get(); !down; name, down = queue.Get() {
		pod, err := pods.Lister().Pods("default").Get(name)
		if err == nil {
			node, unknown := nodes.Get(pod.Spec.NodeName)
			drained := unknown == nil && node.Spec.Unschedulable
			if err = reconcileGuest(ctx, client, pod, drained); variant == "logs" && !drained {
				sim.Logger(env).Info("it may stay", "pod", name)
			}
		}
		if err == nil || apierrors.IsNotFound(err) {
			queue.Forget(name)
		} else {
			queue.AddRateLimited(name)
		}
		queue.Done(name)
	}
	return nil
}}

func reconcileGuest(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod, drained bool) error {
	records := client.CoreV1().ConfigMaps("default")
	patch := func(metadata string) error {
		_, err := client.CoreV1().Pods("default").Patch(ctx, pod.Name, types.MergePatchType, []byte(`{"metadata":`+metadata+`}`), metav1.PatchOptions{})
		return err
	}
	switch {
	case pod.DeletionTimestamp != nil && len(pod.Finalizers) == 0:
		return nil
	case pod.DeletionTimestamp != nil:
		if err := records.Delete(ctx, pod.Name, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
			return err
		}
		return patch(`{"finalizers":null}`)
	case drained && pod.Labels["leave"] == "":
		return patch(`{"labels":{"leave":"now"}}`)
	case len(pod.Finalizers) > 0:
		return nil
	}
	record := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: pod.Name}}
	if _, err := records.Create(ctx, record, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	return patch(`{"finalizers":["example.com/record"]}`)
}
