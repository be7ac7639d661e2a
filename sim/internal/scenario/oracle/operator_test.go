package oracle_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

type object = map[string]any

var resources = map[string]schema.GroupVersionResource{
	"Site":                  {Group: "example.com", Version: "v1", Resource: "sites"},
	"ConfigMap":             {Version: "v1", Resource: "configmaps"},
	"Secret":                {Version: "v1", Resource: "secrets"},
	"Pod":                   {Version: "v1", Resource: "pods"},
	"Service":               {Version: "v1", Resource: "services"},
	"Node":                  {Version: "v1", Resource: "nodes"},
	"PersistentVolumeClaim": {Version: "v1", Resource: "persistentvolumeclaims"},
	"Job":                   {Group: "batch", Version: "v1", Resource: "jobs"},
	"StatefulSet":           {Group: "apps", Version: "v1", Resource: "statefulsets"},
	"ClusterRole":           {Group: "rbac.authorization.k8s.io", Version: "v1", Resource: "clusterroles"},
}

const finalizer = "example.com/site"

// A siteOperator gives each Site a ConfigMap, and further children that its spec asks for. It is correct,
// except for its quirks, which the variant lists.
type siteOperator struct {
	client  dynamic.Interface
	env     *agent.Env
	quirks  []string
	started time.Time
	ignored int    // the reconciles of a Site that is being deleted
	target  any    // spec.target of the latest export
	retyped bool   // the operator has reacted to the rejection of its Secret's type
	failure string // the message of the condition Ready
	outcome string // the phase in which the task has ended
}

func (op *siteOperator) has(quirk string) bool { return slices.Contains(op.quirks, quirk) }

func runSiteOperator(ctx context.Context, env *agent.Env, variant string) error {
	op := &siteOperator{client: dynamic.NewForConfigOrDie(sim.RESTConfig(env)), env: env, quirks: strings.Fields(variant), started: time.Now()}
	queue := sim.Queue(env, "sites")
	context.AfterFunc(ctx, queue.ShutDown)
	enqueue := func(o any) {
		if u, ok := o.(*unstructured.Unstructured); ok && u.GetLabels()["site"] != "" {
			queue.Add(u.GetLabels()["site"])
		} else if ok && u.GetKind() == "Site" {
			queue.Add(u.GetName())
		}
	}
	factory := dynamicinformer.NewDynamicSharedInformerFactory(op.client, 0)
	for _, kind := range []string{"Site", "ConfigMap", "Secret", "Pod"} {
		if kind == "Site" || !op.has("unwatched") {
			factory.ForResource(resources[kind]).Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
				AddFunc: enqueue, DeleteFunc: enqueue,
				UpdateFunc: func(old, o any) {
					if was, is := old.(*unstructured.Unstructured), o.(*unstructured.Unstructured); is.GetKind() != "Site" || was.GetGeneration() != is.GetGeneration() {
						enqueue(o)
					}
				},
			})
		}
	}
	factory.Start(ctx.Done())
	defer factory.Shutdown()
	for {
		name, down := queue.Get()
		if down {
			return nil
		}
		if err := op.reconcile(ctx, name); err != nil {
			sim.Logger(env).Error(err, "cannot reconcile")
			queue.AddRateLimited(name)
		} else {
			queue.Forget(name)
		}
		for _, quirk := range op.quirks {
			if period, err := time.ParseDuration(quirk); err == nil {
				queue.AddAfter(name, period)
			}
		}
		queue.Done(name)
	}
}

func (op *siteOperator) api(kind string) dynamic.ResourceInterface {
	if kind == "Node" || kind == "ClusterRole" {
		return op.client.Resource(resources[kind])
	}
	return op.client.Resource(resources[kind]).Namespace("shops")
}

func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

func (op *siteOperator) reconcile(ctx context.Context, name string) error {
	site, err := op.api("Site").Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return ignoreNotFound(err)
	}
	spec := jsonobj.Map(site.Object, "spec")
	if site.GetDeletionTimestamp() != nil {
		if op.ignored++; !op.has("loops") && (!op.has("ignores-deletion") || op.ignored > 4) {
			return op.finalize(ctx, site)
		}
	}
	if (spec["role"] != nil || spec["taint"] != nil) && !slices.Contains(site.GetFinalizers(), finalizer) {
		if op.has("replaces-finalizers") {
			site.SetFinalizers(nil)
		}
		site.SetFinalizers(append(site.GetFinalizers(), finalizer))
		if site, err = op.api("Site").Update(ctx, site, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
	if err := op.admit(ctx, site); err != nil {
		return err
	}
	switch {
	case spec["paused"] == true, spec["external"] == true, spec["size"] == "bad" && op.has("silent"):
		return nil
	case spec["size"] == "bad" && op.has("logs"):
		return errors.New("bad size")
	case spec["size"] == "bad", op.has("latches") && jsonobj.Condition(site.Object, "Ready")["reason"] == "Invalid",
		op.has("declines") && site.GetGeneration() > 1:
		return op.report(ctx, site, "Invalid")
	case op.has("backs-off") && time.Now().Before(site.GetCreationTimestamp().Add(100*time.Second)):
		return errors.New("too early")
	case op.has("run-once") && jsonobj.String(site.Object, "status", "phase") != "":
		return nil
	case op.has("never-ready") && op.has("gated") && site.GetGeneration() > 1:
		return op.report(ctx, site, "Waiting")
	}
	if err := errors.Join(op.config(ctx, site), op.extras(ctx, site), op.statefulSet(ctx, site), op.settings(ctx, site), op.export(ctx, site), op.inputs(ctx, site)); err != nil && op.has("gives-up") {
		return op.report(ctx, site, "Invalid")
	} else if err != nil {
		return err
	}
	ready, err := op.pod(ctx, site)
	if err != nil {
		return err
	}
	if op.has("asks") && site.GetGeneration() > 1 {
		ready = op.ask(ctx) == nil
	}
	if ready && op.has("unanswered") {
		return errors.Join(op.report(ctx, site, "Waiting"), fmt.Errorf("dial tcp 10.244.0.%d:80: connection refused", site.GetGeneration()))
	}
	if !ready || op.has("never-ready") {
		return op.report(ctx, site, "Waiting")
	}
	return op.report(ctx, site, "Available")
}

// ask calls the application.
func (op *siteOperator) ask(ctx context.Context) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://shop.example.com/health", nil)
	if err != nil {
		return err
	}
	response, err := op.env.Systems().RoundTrip(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func (op *siteOperator) report(ctx context.Context, site *unstructured.Unstructured, reason string) error {
	status := object{"conditions": []any{object{"type": "Ready", "status": map[bool]string{true: "True", false: "False"}[reason == "Available"], "reason": reason}}}
	if op.has("run-once") {
		status["phase"] = "Succeeded"
	}
	if op.outcome != "" && !op.has("lasting") {
		status["phase"] = op.outcome
	}
	if op.has("says-missed") && op.missesTick(site) {
		status["lastError"] = "the deadline has passed"
	}
	if op.has("stamps") {
		passes, _ := jsonobj.Int(site.Object, "status", "passes")
		status["seen"], status["passes"], status["lastSpec"] = time.Now().Format(time.RFC3339), passes+1, site.GetGeneration()
	}
	op.amend(status, site)
	site.Object["status"] = status
	_, err := op.api("Site").UpdateStatus(ctx, site, metav1.UpdateOptions{})
	return ignoreNotFound(err)
}

// ensure creates a child, or updates it. A child without an owner outlives the Site.
func (op *siteOperator) ensure(ctx context.Context, site *unstructured.Unstructured, kind, name string, owned bool, mutate func(child *unstructured.Unstructured, fresh bool)) error {
	child, err := op.api(kind).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		child = &unstructured.Unstructured{}
		child.SetGroupVersionKind(resources[kind].GroupVersion().WithKind(kind))
		child.SetName(name)
		if owned {
			child.SetLabels(map[string]string{"site": site.GetName()})
			child.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(site, site.GroupVersionKind())})
		}
		mutate(child, true)
		_, err = op.api(kind).Create(ctx, child, metav1.CreateOptions{})
	} else if err == nil {
		if owned && op.has("adopts") {
			child.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(site, site.GroupVersionKind())})
		}
		mutate(child, false)
		_, err = op.api(kind).Update(ctx, child, metav1.UpdateOptions{})
	}
	return err
}

func (op *siteOperator) remove(ctx context.Context, kind, name string) error {
	return ignoreNotFound(op.api(kind).Delete(ctx, name, metav1.DeleteOptions{}))
}

func (op *siteOperator) config(ctx context.Context, site *unstructured.Unstructured) error {
	spec := jsonobj.Map(site.Object, "spec")
	data := object{"size": fmt.Sprint(spec["size"])}
	if name := jsonobj.String(spec, "secretName"); name != "" {
		secret, err := op.api("Secret").Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		data["token"] = jsonobj.String(secret.Object, "data", "token")
	}
	if limit := spec["limit"]; limit != nil {
		if data["limit"] = fmt.Sprint(limit); limit == int64(0) && op.has("zero-is-unset") {
			data["limit"] = "7"
		}
	}
	if spec["cached"] != nil {
		data["cached"] = fmt.Sprint(spec["cached"])
	}
	if op.has("stamps") {
		data["key"] = fmt.Sprint("key of the process ", op.started.Unix()%1000)
	}
	return op.ensure(ctx, site, "ConfigMap", site.GetName(), true, func(c *unstructured.Unstructured, fresh bool) {
		edited := jsonobj.String(c.Object, "data", "size") == "edited"
		if fresh || !op.has("creates-only") && !jsonobj.Bool(spec, "pauseConfig") && !(edited && op.has("reverts-once") && c.GetAnnotations()["undone"] != "") {
			if c.Object["data"] = data; edited && op.has("reverts-once") {
				c.SetAnnotations(map[string]string{"undone": "yes"})
			}
		}
		if op.has("holds-child") {
			c.SetFinalizers([]string{finalizer})
		}
		labels := object{"site": site.GetName()}
		if op.has("sticky") {
			maps.Copy(labels, jsonobj.Map(c.Object, "metadata", "labels"))
		}
		maps.Copy(labels, jsonobj.Map(spec, "labels"))
		unstructured.SetNestedMap(c.Object, labels, "metadata", "labels")
	})
}

func (op *siteOperator) extras(ctx context.Context, site *unstructured.Unstructured) (err error) {
	spec, name := jsonobj.Map(site.Object, "spec"), site.GetName()
	nothing := func(*unstructured.Unstructured, bool) {}
	if spec["extra"] == true {
		err = op.ensure(ctx, site, "ConfigMap", name+"-extra", true, nothing)
	} else if !op.has("keeps-extra") {
		err = op.remove(ctx, "ConfigMap", name+"-extra")
	}
	if spec["password"] == true && (!op.has("one-password") || site.Object["status"] == nil) {
		err = errors.Join(err, op.ensure(ctx, site, "Secret", name, true, func(s *unstructured.Unstructured, fresh bool) {
			if fresh {
				s.Object["stringData"] = object{"password": fmt.Sprint(time.Now().UnixMilli()%1e6, spec["size"])}
			}
		}))
	}
	if spec["exposed"] == true {
		err = errors.Join(err, op.ensure(ctx, site, "Service", name, true, func(s *unstructured.Unstructured, _ bool) {
			s.Object["spec"] = object{"ports": []any{object{"port": int64(80)}}, "selector": object{"size": spec["size"]}}
		}))
	}
	if spec["volume"] == true {
		err = errors.Join(err, op.ensure(ctx, site, "PersistentVolumeClaim", name, false, func(c *unstructured.Unstructured, fresh bool) {
			if fresh {
				c.Object["spec"] = object{"accessModes": []any{"ReadWriteOnce"}, "resources": object{"requests": object{"storage": cmp.Or(jsonobj.String(spec, "size"), "1Gi")}}}
				if class := spec["class"]; class != nil {
					jsonobj.Map(c.Object, "spec")["storageClassName"] = class
				}
			} else if op.has("grows-claim") {
				jsonobj.Map(c.Object, "spec", "resources", "requests")["storage"] = spec["size"]
			}
		}))
	}
	if spec["bound"] != nil {
		err = errors.Join(err, op.ensure(ctx, site, "ClusterRole", "bound", false, func(c *unstructured.Unstructured, _ bool) {
			c.SetLabels(map[string]string{"namespace": jsonobj.String(spec, "bound")})
		}))
	}
	if spec["role"] == true {
		err = errors.Join(err, op.ensure(ctx, site, "ClusterRole", "reader-"+name, false, nothing), op.ensure(ctx, site, "ClusterRole", "common", false, nothing))
	}
	if spec["schedule"] != nil || spec["periodic"] == true && time.Since(site.GetCreationTimestamp().Time) > 12*time.Second {
		err = errors.Join(err, op.ensure(ctx, site, "ConfigMap", name+time.Now().Truncate(15*time.Second).Format("-150405"), true, nothing))
	}
	if spec["migration"] == true && site.Object["status"] == nil {
		err = errors.Join(err, op.migration(ctx, site))
	}
	if spec["store"] == true {
		err = errors.Join(err, op.store(ctx))
	}
	if spec["taint"] == true {
		err = errors.Join(err, op.taint(ctx, []any{object{"key": "reserved", "effect": "PreferNoSchedule"}}))
	}
	return err
}

// migration creates a Job, and a ConfigMap for it.
func (op *siteOperator) migration(ctx context.Context, site *unstructured.Unstructured) error {
	pod := podSpec("zone-a")
	pod["restartPolicy"], pod["volumes"] = "Never", []any{object{"name": "steps", "configMap": object{"name": "migration"}}}
	return errors.Join(
		op.ensure(ctx, site, "ConfigMap", "migration", true, func(*unstructured.Unstructured, bool) {}),
		op.ensure(ctx, site, "Job", "migrate", true, func(job *unstructured.Unstructured, fresh bool) {
			if fresh {
				job.Object["spec"] = object{"template": object{"spec": pod}}
			}
		}))
}

// store keeps a Secret that all Sites share, and a ConfigMap that belongs to it.
func (op *siteOperator) store(ctx context.Context) error {
	var store *unstructured.Unstructured
	if err := op.ensure(ctx, nil, "Secret", "store", false, func(c *unstructured.Unstructured, _ bool) { store = c }); err != nil || store.GetUID() == "" {
		return err
	}
	return op.ensure(ctx, store, "ConfigMap", "store", true, func(*unstructured.Unstructured, bool) {})
}

func (op *siteOperator) taint(ctx context.Context, taints []any) error {
	return op.ensure(ctx, nil, "Node", "node-a", false, func(n *unstructured.Unstructured, _ bool) {
		unstructured.SetNestedSlice(n.Object, taints, "spec", "taints")
	})
}

func (op *siteOperator) finalize(ctx context.Context, site *unstructured.Unstructured) error {
	if op.has("keeps-finalizer") {
		return nil
	}
	if !slices.Contains(site.GetFinalizers(), finalizer) {
		return op.released(ctx, site)
	}
	if !op.has("untidy") && !jsonobj.Bool(site.Object, "spec", "keepRole") && jsonobj.String(site.Object, "spec", "policy") != "Leave" {
		if err := errors.Join(op.remove(ctx, "ClusterRole", "reader-"+site.GetName()), op.taint(ctx, nil)); err != nil {
			return err
		}
	}
	site.SetFinalizers(slices.DeleteFunc(site.GetFinalizers(), func(f string) bool { return f == finalizer || op.has("clears-finalizers") }))
	_, err := op.api("Site").Update(ctx, site, metav1.UpdateOptions{})
	return err
}

func podSpec(zone string) object {
	return object{"containers": []any{object{"name": "web", "image": "web:1"}}, "nodeSelector": object{"topology.kubernetes.io/zone": zone}}
}

// pod keeps a pod in the zone spec.pod, and reports whether it is ready.
func (op *siteOperator) pod(ctx context.Context, site *unstructured.Unstructured) (ready bool, err error) {
	zone := jsonobj.String(site.Object, "spec", "pod")
	if zone == "" {
		return true, nil
	}
	replace := false
	err = op.ensure(ctx, site, "Pod", site.GetName(), true, func(p *unstructured.Unstructured, fresh bool) {
		if fresh {
			p.Object["spec"] = podSpec(zone)
			if jsonobj.Bool(site.Object, "spec", "mounted") {
				jsonobj.Map(p.Object, "spec")["volumes"] = []any{object{"name": "data", "persistentVolumeClaim": object{"claimName": site.GetName()}}}
			}
		}
		ready = jsonobj.Condition(p.Object, "Ready")["status"] == "True"
		replace = jsonobj.String(p.Object, "spec", "nodeSelector", "topology.kubernetes.io/zone") != zone || jsonobj.String(p.Object, "status", "phase") == "Failed"
	})
	if replace && !op.has("keeps-pod") {
		return false, op.remove(ctx, "Pod", site.GetName())
	}
	return ready, err
}

// statefulSet keeps a StatefulSet in the zone spec.set.
func (op *siteOperator) statefulSet(ctx context.Context, site *unstructured.Unstructured) error {
	zone := jsonobj.String(site.Object, "spec", "set")
	if zone == "" {
		return nil
	}
	return op.ensure(ctx, site, "StatefulSet", site.GetName(), true, func(s *unstructured.Unstructured, _ bool) {
		labels := object{"app": site.GetName()}
		s.Object["spec"] = runtime.DeepCopyJSON(object{
			"selector": object{"matchLabels": labels}, "serviceName": cmp.Or(jsonobj.String(site.Object, "spec", "service"), "web"),
			"updateStrategy": object{"type": map[bool]string{true: "OnDelete", false: "RollingUpdate"}[op.has("on-delete")]},
			"template":       object{"metadata": object{"labels": labels}, "spec": podSpec(zone)},
		})
	})
}
