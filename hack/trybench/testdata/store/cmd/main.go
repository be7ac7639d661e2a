// Command cmd is a correct operator that is expensive to test in the ways that real operators are. It gives each Store
// a ConfigMap and a StatefulSet. trybench generates its CRD, sample and installation. It uses only the standard
// library, so it builds in seconds.
package main

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

var (
	poll       = flag.Duration("poll", 0, "reconcile each Store this often, even without an event")
	containers = flag.Int("containers", 1, "the number of containers in each pod")
	variables  = flag.Int("variables", 1, "the number of fixed environment variables in each container")
	patchCRD   = flag.Bool("patch-crd", false, "write a CA bundle into the CRD at every start")
)

const (
	group = "store.example"
	// digestKey annotates a child with a digest of what was applied, which shows that a field has been removed.
	digestKey = group + "/digest"
)

type key struct{ namespace, name string }

func main() {
	flag.Parse()
	for *patchCRD && injectBundle() != nil {
		time.Sleep(time.Second)
	}
	queue := make(chan key, 10_000)
	for _, path := range []string{"/apis/" + group + "/v1/stores", "/apis/apps/v1/statefulsets", "/api/v1/configmaps"} {
		go follow(path, func(o object) { // a child has the name of its Store
			if name, is := get(o, "metadata", "name").(string); is && name != "kube-root-ca.crt" {
				queue <- key{fmt.Sprint(get(o, "metadata", "namespace")), name}
			}
		})
	}
	timers := map[key]*time.Timer{}
	for k := range queue {
		if timer := timers[k]; timer != nil {
			timer.Stop()
		}
		delay := *poll
		if err := reconcile(k); errors.Is(err, errNotFound) {
			delay = 0
		} else if err != nil {
			log.Printf("%s: %v", k.name, err)
			delay = time.Second
		}
		if delay > 0 {
			timers[k] = time.AfterFunc(delay, func() { queue <- k })
		}
	}
}

// injectBundle reads and patches the CRD, as operators do that issue the certificates of their own webhooks.
func injectBundle() error {
	const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/stores." + group
	if _, err := read(path); err != nil {
		return err
	}
	host, _ := os.Hostname()
	return patch(path, object{"metadata": object{"annotations": object{group + "/ca-bundle": strings.Repeat(digest(host), 64)}}})
}

func reconcile(k key) error {
	path := func(api, resource string) string {
		return api + "/namespaces/" + k.namespace + "/" + resource + "/" + k.name
	}
	own := path("/apis/"+group+"/v1", "stores")
	store, err := read(own)
	if err != nil || get(store, "metadata", "deletionTimestamp") != nil {
		return err
	}
	config := object{"apiVersion": "v1", "kind": "ConfigMap", "data": object{"store.json": string(encode(get(store, "spec", "config")))}}
	if _, err := ensure(path("/api/v1", "configmaps"), store, config); err != nil {
		return err
	}
	set, err := ensure(path("/apis/apps/v1", "statefulsets"), store, statefulSet(k.name, store))
	if err != nil {
		return err
	}
	status := object{"phase": "Pending", "observedGeneration": get(store, "metadata", "generation")}
	if ready := get(store, "spec", "replicas"); get(set, "status", "observedGeneration") == get(set, "metadata", "generation") &&
		get(set, "status", "readyReplicas") == ready && get(set, "status", "updatedReplicas") == ready {
		status["phase"] = "Ready"
	}
	if contains(store["status"], status) {
		return nil
	}
	return patch(own+"/status", object{"status": status})
}

// statefulSet returns the StatefulSet of a Store. Each field of spec.pod becomes an environment variable.
func statefulSet(name string, store object) object {
	var env, all []any
	for i := range *variables {
		env = append(env, object{"name": fmt.Sprintf("FIXED_%d", i), "value": digest(i)})
	}
	settings, _ := get(store, "spec", "pod").(object)
	for _, setting := range slices.Sorted(maps.Keys(settings)) {
		env = append(env, object{"name": setting, "value": string(encode(settings[setting]))})
	}
	for i := range *containers {
		all = append(all, object{
			"name": fmt.Sprintf("store-%d", i), "image": get(store, "spec", "image"), "env": env,
			"resources":    object{"requests": object{"cpu": "10m", "memory": "16Mi"}},
			"volumeMounts": []any{object{"name": "config", "mountPath": "/config"}},
		})
	}
	labels := object{group + "/store": name}
	return object{"apiVersion": "apps/v1", "kind": "StatefulSet", "spec": object{
		"replicas": get(store, "spec", "replicas"), "selector": object{"matchLabels": labels},
		"template": object{
			"metadata": object{"labels": labels},
			"spec":     object{"containers": all, "volumes": []any{object{"name": "config", "configMap": object{"name": name}}}},
		},
	}}
}

// ensure applies a child unless the cluster has it, and returns the live child.
func ensure(path string, store, child object) (object, error) {
	name := get(store, "metadata", "name")
	owner := object{"apiVersion": group + "/v1", "kind": "Store", "name": name, "uid": get(store, "metadata", "uid"), "controller": true}
	child["metadata"] = object{"name": name, "annotations": object{digestKey: digest(child)}, "ownerReferences": []any{owner}}
	live, err := read(path)
	if errors.Is(err, errNotFound) || err == nil && !contains(live, child) {
		return apply(path, child)
	}
	return live, err
}

// contains reports whether live has all that wanted has. It may have more, such as defaults.
func contains(live, wanted any) bool {
	switch wanted := wanted.(type) {
	case object:
		for name, value := range wanted {
			if !contains(get(live, name), value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := live.([]any)
		return len(items) >= len(wanted) && slices.EqualFunc(items[:len(wanted)], wanted, contains)
	}
	return live == wanted
}

func digest(value any) string { return fmt.Sprintf("%.16x", sha256.Sum256(encode(value))) }
