// Package exporttest has an operator with planted mistakes, for the tests of exported findings. The same code runs in
// the simulation and on real servers. sites.yaml is its CRD.
package exporttest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

type object = map[string]any

var resources = map[string]schema.GroupVersionResource{
	"Site":      {Group: "example.com", Version: "v1", Resource: "sites"},
	"ConfigMap": {Version: "v1", Resource: "configmaps"},
	"Pod":       {Version: "v1", Resource: "pods"},
	"Service":   {Version: "v1", Resource: "services"},

	"PersistentVolumeClaim": {Version: "v1", Resource: "persistentvolumeclaims"},
}

const finalizer = "example.com/site"

// An operator gives each Site a ConfigMap with spec.data and spec.annotations, and further children that the spec asks
// for. It is correct, except for its quirks.
type operator struct {
	client dynamic.Interface
	quirks []string
	// reconciles counts the reconciles so far.
	reconciles int
}

func (op *operator) has(quirk string) bool { return slices.Contains(op.quirks, quirk) }

// Run runs the operator until ctx ends.
func Run(ctx context.Context, config *rest.Config, log logr.Logger, quirks ...string) error {
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return err
	}
	op := &operator{client: client, quirks: quirks}
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[cache.ObjectName]())
	context.AfterFunc(ctx, queue.ShutDown)
	enqueue := func(o any) {
		u, ok := o.(*unstructured.Unstructured)
		if !ok || op.has("one-namespace") && u.GetNamespace() != "default" {
			return
		}
		if owner := metav1.GetControllerOf(u); owner != nil && !op.has("unwatched") {
			queue.Add(cache.NewObjectName(u.GetNamespace(), owner.Name))
		} else if u.GetKind() == "Site" {
			queue.Add(cache.MetaObjectToName(u))
		}
	}
	factory := dynamicinformer.NewDynamicSharedInformerFactory(client, 0)
	for _, kind := range slices.Sorted(maps.Keys(resources)) {
		handler := cache.ResourceEventHandlerFuncs{AddFunc: enqueue, DeleteFunc: enqueue, UpdateFunc: func(_, o any) { enqueue(o) }}
		if _, err := factory.ForResource(resources[kind]).Informer().AddEventHandler(handler); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	factory.Start(ctx.Done())
	defer factory.Shutdown()
	defer cancel() // Shutdown waits for the informers, also after a panic
	seen := map[cache.ObjectName]bool{}
	for {
		name, down := queue.Get()
		if down {
			return nil
		}
		if op.has("looks-again") && !seen[name] {
			seen[name] = true
			queue.AddAfter(name, 30*time.Second)
		}
		if op.has("polls") {
			queue.AddAfter(name, 2*time.Second)
		} else if op.has("spins") {
			queue.AddAfter(name, 500*time.Millisecond)
		}
		if err := op.reconcile(ctx, name); err != nil {
			log.Error(err, "cannot reconcile "+name.Name)
			queue.AddRateLimited(name)
		} else {
			queue.Forget(name)
		}
		queue.Done(name)
	}
}

func (op *operator) api(kind, namespace string) dynamic.ResourceInterface {
	return op.client.Resource(resources[kind]).Namespace(namespace)
}

func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

func (op *operator) reconcile(ctx context.Context, name cache.ObjectName) error {
	op.reconciles++
	sites := op.api("Site", name.Namespace)
	site, err := sites.Get(ctx, name.Name, metav1.GetOptions{})
	if err != nil {
		return ignoreNotFound(err)
	}
	spec, isDeleted := jsonobj.Map(site.Object, "spec"), site.GetDeletionTimestamp() != nil
	switch has := slices.Contains(site.GetFinalizers(), finalizer); {
	case isDeleted && has && !op.has("keeps-finalizer"):
		fakekit.DropFinalizer(site.Object, finalizer)
	case isDeleted && !op.has("recreates"):
		return nil
	case !isDeleted && !has && spec["finalized"] == true:
		site.SetFinalizers(append(site.GetFinalizers(), finalizer))
	case spec["cached"] == false && op.has("false-is-unset"):
		spec["cached"] = true
	default:
		return op.children(ctx, site, spec)
	}
	_, err = sites.Update(ctx, site, metav1.UpdateOptions{})
	return err
}

func (op *operator) children(ctx context.Context, site *unstructured.Unstructured, spec object) error {
	if ready, err := op.pod(ctx, site, jsonobj.String(spec, "zone")); err != nil || !ready {
		return errors.Join(err, op.report(ctx, site, "Waiting"))
	}
	if spec["tls"] != nil && op.has("panics") {
		_ = jsonobj.Field(spec, "tls", "issuer").(string)
	}
	if err := errors.Join(op.claim(ctx, site, spec["storage"]), op.churn(ctx, site)); err != nil {
		return err
	}
	if spec["exposed"] == true && spec["port"] == nil && op.has("explains") {
		return op.report(ctx, site, "InvalidPort")
	}
	if spec["exposed"] == true {
		if spec["port"] == nil && !op.has("no-default-port") {
			spec["port"] = int64(80)
		}
		service, err := op.ensure(ctx, site, "Service", site.GetName(), func(s object, fresh bool) {
			if fresh {
				s["spec"] = object{"type": spec["type"], "ports": []any{object{"port": spec["port"]}}}
			}
		})
		if err != nil || spec["type"] == "LoadBalancer" && jsonobj.Field(service, "status", "loadBalancer", "ingress") == nil {
			return err
		}
	}
	_, err := op.ensure(ctx, site, "ConfigMap", site.GetName(), func(c object, fresh bool) {
		if fresh || !op.has("creates-only") {
			c["data"] = spec["data"]
		}
		annotations := object{}
		if op.has("sticky") {
			maps.Copy(annotations, jsonobj.Map(c, "metadata", "annotations"))
		}
		maps.Copy(annotations, jsonobj.Map(spec, "annotations"))
		if op.has("stamps") {
			annotations["reconciles"] = fmt.Sprint(op.reconciles)
		}
		jsonobj.Map(c, "metadata")["annotations"] = annotations
	})
	if err == nil && spec["extra"] == true {
		_, err = op.ensure(ctx, site, "ConfigMap", site.GetName()+"-extra", func(object, bool) {})
	} else if err == nil && !op.has("keeps-extra") {
		err = ignoreNotFound(op.api("ConfigMap", site.GetNamespace()).Delete(ctx, site.GetName()+"-extra", metav1.DeleteOptions{}))
	}
	if err != nil {
		return err
	}
	return op.report(ctx, site, "Available")
}

// pod keeps a pod in a zone, if the Site names one, and reports whether the pod is ready.
func (op *operator) pod(ctx context.Context, site *unstructured.Unstructured, zone string) (ready bool, _ error) {
	const label = "topology.kubernetes.io/zone"
	if zone == "" {
		return true, nil
	}
	pod, err := op.ensure(ctx, site, "Pod", site.GetName(), func(p object, fresh bool) {
		if fresh {
			p["spec"] = object{"containers": []any{object{"name": "web", "image": "web:1"}}, "nodeSelector": object{label: zone}}
		}
	})
	if err == nil && jsonobj.String(pod, "spec", "nodeSelector", label) != zone && !op.has("keeps-pod") {
		return false, ignoreNotFound(op.api("Pod", site.GetNamespace()).Delete(ctx, site.GetName(), metav1.DeleteOptions{}))
	}
	return jsonobj.Condition(pod, "Ready")["status"] == "True", err
}

// claim keeps a claim of a size, if the Site names one.
func (op *operator) claim(ctx context.Context, site *unstructured.Unstructured, size any) (err error) {
	if size != nil {
		_, err = op.ensure(ctx, site, "PersistentVolumeClaim", site.GetName(), func(c object, fresh bool) {
			if fresh || !op.has("creates-only") {
				fakekit.Set(c, []any{"ReadWriteOnce"}, "spec", "accessModes")
				fakekit.Set(c, size, "spec", "resources", "requests", "storage")
			}
		})
	}
	return err
}

// churn creates the objects that a quirk creates in every reconcile.
func (op *operator) churn(ctx context.Context, site *unstructured.Unstructured) (err error) {
	name := site.GetName() + "-churn"
	switch {
	case op.has("replaces"):
		if err = ignoreNotFound(op.api("ConfigMap", site.GetNamespace()).Delete(ctx, name, metav1.DeleteOptions{})); err == nil {
			_, err = op.ensure(ctx, site, "ConfigMap", name, func(object, bool) {})
		}
	case op.has("multiplies"):
		_, err = op.ensure(ctx, site, "ConfigMap", fmt.Sprint(name, op.reconciles), func(object, bool) {})
	}
	return err
}

func (op *operator) report(ctx context.Context, site *unstructured.Unstructured, reason string) error {
	conditions := []any{object{"type": "Ready", "status": map[bool]string{true: "True", false: "False"}[reason == "Available"], "reason": reason}}
	if op.has("duplicates") {
		conditions = append(conditions, object{"type": "Ready", "status": "True", "reason": "Created"})
	}
	site.Object["status"] = object{"conditions": conditions}
	_, err := op.api("Site", site.GetNamespace()).UpdateStatus(ctx, site, metav1.UpdateOptions{})
	return ignoreNotFound(err)
}

// ensure creates a child or updates it, and returns its content.
func (op *operator) ensure(ctx context.Context, site *unstructured.Unstructured, kind, name string, mutate func(child object, fresh bool)) (object, error) {
	api := op.api(kind, site.GetNamespace())
	child, err := api.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		child = &unstructured.Unstructured{Object: object{"apiVersion": "v1", "kind": kind, "metadata": object{"name": name}}}
		if !op.has("unowned") {
			child.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(site, site.GroupVersionKind())})
		}
		mutate(child.Object, true)
		child, err = api.Create(ctx, child, metav1.CreateOptions{})
	} else if err == nil {
		mutate(child.Object, false)
		child, err = api.Update(ctx, child, metav1.UpdateOptions{})
	}
	if err != nil {
		return nil, err
	}
	return child.Object, nil
}
