package faults

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// children is a controller that creates one Pod for each ConfigMap, here called a set. It annotates
// the set once it has done so, and again once the Secret of the same name exists. Variant "none"
// trusts its cache: it creates a second Pod if the first is not cached yet, and never revisits a
// set whose Secret arrives late. It reports neither queue operations nor logs. Variant "wrapped"
// adds an instrumented queue, and "logs" adds log lines too.
var children = run.RunnableController{Type: run.TypeTree, Variants: []string{"none", "wrapped", "logs", "all"}, Run: func(ctx context.Context, env *agent.Env, variant string) error {
	client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
	if err != nil {
		return err
	}
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())
	logs := variant == "logs"
	if variant == "wrapped" || logs {
		queue.ShutDown()
		queue, variant = sim.Queue(env, "sets"), "none"
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	sets, pods, secrets := factory.Core().V1().ConfigMaps(), factory.Core().V1().Pods().Lister(), factory.Core().V1().Secrets().Lister()
	enqueue := func(o any) {
		if set := o.(*corev1.ConfigMap); set.Labels["set"] != "" {
			queue.Add(set.Name)
		}
	}
	if _, err := sets.Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, o any) { enqueue(o) }}); err != nil {
		return err
	}
	lister := sets.Lister()
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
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
		set, err := lister.ConfigMaps("default").Get(name)
		if err == nil {
			err = ensureChild(ctx, client, set, variant, func() bool {
				all, err := pods.Pods("default").List(labels.SelectorFromSet(labels.Set{"set": name}))
				if logs && len(all) == 0 && set.Annotations["child"] != "" {
					sim.Logger(env).Info("the child is gone", "set", name)
				}
				return err == nil && len(all) > 0
			})
		}
		if err == nil && set.Annotations["secret"] == "" {
			if _, err = secrets.Secrets("default").Get(name); err == nil {
				err = annotate(ctx, client, name, "secret")
			}
		}
		if err == nil || apierrors.IsNotFound(err) && variant == "none" {
			queue.Forget(name)
		} else {
			queue.AddRateLimited(name)
		}
		queue.Done(name)
	}
}}

// ensureChild creates the Pod for the ConfigMap set, unless it has one.
func ensureChild(ctx context.Context, client kubernetes.Interface, set *corev1.ConfigMap, variant string, has func() bool) error {
	if !has() {
		child := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{GenerateName: set.Name + "-", Labels: map[string]string{"set": set.Name}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "a", Image: "example.com/a"}}},
		}
		if variant == "all" {
			child.Name = set.Name
		}
		if _, err := client.CoreV1().Pods("default").Create(ctx, child, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
			return err
		}
	}
	if set.Annotations["child"] != "" {
		return nil
	}
	return annotate(ctx, client, set.Name, "child")
}

// annotate records on the ConfigMap named set that its Pod or its Secret exists.
func annotate(ctx context.Context, client kubernetes.Interface, set, what string) error {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"there"}}}`, what)
	_, err := client.CoreV1().ConfigMaps("default").Patch(ctx, set, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}
