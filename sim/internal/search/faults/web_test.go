package faults

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// web is the controller that these tests search. For each new page (a ConfigMap) it labels the pod
// of the same name. Variant "none" drops a page whose pod is not in its cache yet, and variant
// "all" requeues it.
var web = run.RunnableController{Type: run.TypeTree, Variants: []string{"none", "all"}, Run: func(ctx context.Context, env *agent.Env, variant string) error {
	client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
	if err != nil {
		return err
	}
	queue, log := sim.Queue(env, "pages"), sim.Logger(env)
	factory := informers.NewSharedInformerFactory(client, 0)
	pods := factory.Core().V1().Pods()
	if _, err := factory.Core().V1().ConfigMaps().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) {
			if page := o.(*corev1.ConfigMap); page.Namespace == "default" && page.Name != "kube-root-ca.crt" {
				queue.Add(page.Name)
			}
		},
	}); err != nil {
		return err
	}
	lister := pods.Lister()
	factory.Start(ctx.Done())
	go func() {
		<-ctx.Done()
		queue.ShutDown()
	}()
	for {
		name, down := queue.Get()
		if down {
			factory.Shutdown()
			return nil
		}
		switch err := serve(ctx, client, lister, name); {
		case err == nil:
			queue.Forget(name)
		case apierrors.IsNotFound(err) && variant == "none":
			log.Info("no pod in the cache", "page", name)
			queue.Forget(name)
		default:
			log.Error(err, "the page goes back to the queue", "page", name)
			queue.AddRateLimited(name)
		}
		queue.Done(name)
	}
}}

func serve(ctx context.Context, client kubernetes.Interface, pods corelisters.PodLister, name string) error {
	pod, err := pods.Pods("default").Get(name)
	if err != nil {
		return err
	}
	patch := fmt.Appendf(nil, `{"metadata":{"labels":{"page":%q}}}`, name)
	_, err = client.CoreV1().Pods("default").Patch(ctx, pod.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}
