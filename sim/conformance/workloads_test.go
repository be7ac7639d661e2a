package conformance

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/cluster"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// A workload is a case: what becomes of some objects in a namespace of their own. NS is its name, and ID that of
// the object which it is about: no two cases have names that look alike.
type workload struct {
	name string
	// pods are what containers do, one a line.
	pods string
	// events are those of a timeline, one a line.
	events string
	id     string
}

// In a case, things happen at these times: each has come to rest when the next one does.
const (
	created = 2 * time.Second
	acted   = 22 * time.Second
	again   = 42 * time.Second
	settled = 75 * time.Second
)

// working is a cluster with all parts.
var working = []string{"cluster"}

// template is that of pods; what is between the brackets comes first in their spec.
const template = `template: {metadata: {labels: {case: NS}}, spec: {%s containers: [{name: c, image: "c:1"}]}}`

// runners are the workloads whose pods run for ever. REST is for what a case adds to the spec.
var runners = []struct{ name, kind, object string }{
	{"deployment", "Deployment", runner("apps/v1", "Deployment", "replicas: 2,")},
	{"deployment-one-by-one", "Deployment", runner("apps/v1", "Deployment", "replicas: 3, strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}},")},
	{"deployment-recreated", "Deployment", runner("apps/v1", "Deployment", "replicas: 2, strategy: {type: Recreate},")},
	{"deployment-ready-for-long", "Deployment", runner("apps/v1", "Deployment", "replicas: 2, minReadySeconds: 3, revisionHistoryLimit: 0,")},
	{"replicaset", "ReplicaSet", runner("apps/v1", "ReplicaSet", "replicas: 2,")},
	{"replicationcontroller", "ReplicationController", strings.Replace(runner("v1", "ReplicationController", "replicas: 2,"), "{matchLabels: {case: NS}}", "{case: NS}", 1)},
	{"statefulset", "StatefulSet", runner("apps/v1", "StatefulSet", "replicas: 2, serviceName: ID,")},
	{"statefulset-parallel", "StatefulSet", runner("apps/v1", "StatefulSet", "replicas: 3, serviceName: ID, podManagementPolicy: Parallel,")},
	{"statefulset-in-parts", "StatefulSet", runner("apps/v1", "StatefulSet", "replicas: 3, serviceName: ID, updateStrategy: {rollingUpdate: {partition: 2}},")},
	{"statefulset-by-hand", "StatefulSet", runner("apps/v1", "StatefulSet", "replicas: 2, serviceName: ID, updateStrategy: {type: OnDelete},")},
	{"statefulset-with-claims", "StatefulSet", runner("apps/v1", "StatefulSet", "replicas: 2, serviceName: ID, persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}, "+claims)},
	{"daemonset", "DaemonSet", runner("apps/v1", "DaemonSet", "")},
	{"daemonset-with-surge", "DaemonSet", runner("apps/v1", "DaemonSet", "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}},")},
	{"daemonset-by-hand", "DaemonSet", runner("apps/v1", "DaemonSet", "updateStrategy: {type: OnDelete},")},
}

const claims = "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: standard, resources: {requests: {storage: 1Gi}}}}],"

func runner(apiVersion, kind, spec string) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {namespace: NS, name: ID}, spec: {%s selector: {matchLabels: {case: NS}}, %s}}",
		apiVersion, kind, spec, fmt.Sprintf(template, ""))
}

// acts are what is done with each runner; KIND is its kind.
var acts = []struct {
	name string
	// not are kinds that it makes no sense for.
	not          string
	pods, events string
}{
	{name: "comes-up"},
	{name: "grows", not: "DaemonSet", events: "{at: ACTED, patch: {kind: KIND, name: NS/ID, merge: {spec: {replicas: 4}}}}"},
	{name: "shrinks", not: "DaemonSet", events: "{at: ACTED, patch: {kind: KIND, name: NS/ID, merge: {spec: {replicas: 1}}}}"},
	{name: "has-no-pods", not: "DaemonSet", events: "{at: ACTED, patch: {kind: KIND, name: NS/ID, merge: {spec: {replicas: 0}}}}"},
	{name: "new-image", events: newImage},
	{name: "new-image-is-broken", pods: "{match: broken=NS, ready: never}", events: "{at: ACTED, patch: {kind: KIND, name: NS/ID, merge: {spec: {template: {metadata: {labels: {broken: NS}}}}}}}"},
	{name: "new-image-is-taken-back", pods: "{match: broken=NS, ready: never}", events: `{at: ACTED, patch: {kind: KIND, name: NS/ID, merge: {spec: {template: {metadata: {labels: {broken: NS}}}}}}}
{at: AGAIN, patch: {kind: KIND, name: NS/ID, merge: {spec: {template: {metadata: {labels: {broken: null}}}}}}}`},
	{name: "pods-deleted", events: "{at: ACTED, delete: {kind: Pod, selector: case=NS}}"},
	{name: "pods-deleted-after-new-image", events: newImage + "\n{at: AGAIN, delete: {kind: Pod, selector: case=NS}}"},
	{name: "deleted-in-the-background", events: "{at: ACTED, delete: {kind: KIND, name: NS/ID, propagation: Background}}"},
	{name: "deleted-in-the-foreground", events: "{at: ACTED, delete: {kind: KIND, name: NS/ID, propagation: Foreground}}"},
	{name: "deleted-without-its-pods", events: "{at: ACTED, delete: {kind: KIND, name: NS/ID, propagation: Orphan}}"},
}

const newImage = `{at: ACTED, patch: {kind: KIND, name: NS/ID, merge: {spec: {template: {spec: {containers: [{name: c, image: "c:2"}]}}}}}}`

// workloads are all cases.
func workloads() (all []workload) {
	for _, r := range runners {
		for _, a := range acts {
			if a.not == r.kind {
				continue
			}
			all = append(all, workload{name: r.name + "-" + a.name, pods: a.pods,
				events: fmt.Sprintf("{at: CREATED, apply: %s}\n%s", r.object, strings.ReplaceAll(a.events, "KIND", r.kind))})
		}
	}
	all = slices.Concat(all, oddOnes, storageCases, garbageCases())
	for i := range all {
		all[i].id = fmt.Sprintf("w%d", i)
	}
	return all
}

// filled are lines of YAML with the names of the case, and its times.
func (w *workload) filled(tb testing.TB, lines string, offset time.Duration) (all []any) {
	tb.Helper()
	fill := strings.NewReplacer("NS", w.name, "ID", w.id,
		"CREATED", (created + offset).String(), "ACTED", (acted + offset).String(), "AGAIN", (again + offset).String())
	for line := range strings.Lines(lines) {
		var value any
		if err := yaml.Unmarshal([]byte(fill.Replace(line)), &value); err != nil {
			tb.Fatalf("%s: %s: %v", w.name, line, err)
		}
		if value != nil {
			all = append(all, value)
		}
	}
	return all
}

// workloadStory is a scenario of some cases, which begin one after the other.
func workloadStory(tb testing.TB, standIns []string, apart time.Duration, all ...workload) *sim.Story {
	tb.Helper()
	_, objects := cluster.Working()
	given := map[string]any{"standIns": standIns, "objects": objects}
	var pods, timeline []any
	for i, w := range all {
		offset := time.Duration(i) * apart
		pods = append(pods, w.filled(tb, w.pods, offset)...)
		timeline = append(timeline, w.filled(tb, "{at: 1s, apply: {apiVersion: v1, kind: Namespace, metadata: {name: NS}}}\n"+w.events, offset)...)
	}
	if len(pods) > 0 {
		given["pods"] = pods
	}
	text, err := yaml.Marshal(map[string]any{"apiVersion": "vmreplay/v1alpha1", "kind": "Scenario", "metadata": map[string]any{"name": "workloads"},
		"given": given, "timeline": timeline, "until": (settled + time.Duration(len(all))*apart).String()})
	if err != nil {
		tb.Fatal(err)
	}
	file := filepath.Join(tb.TempDir(), "workloads.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		tb.Fatal(err)
	}
	simulator, err := sim.New()
	if err != nil {
		tb.Fatal(err)
	}
	stories, err := simulator.Load(file)
	if err != nil {
		tb.Fatal(err)
	}
	return stories[0]
}

// furniture is what each namespace has, made by controllers that are not compared.
var furniture = []string{"ConfigMap kube-root-ca.crt", "ServiceAccount default"}

// endsOf are the final objects of each namespace, by kind. Of those whose names are generated
// it does not matter which is which.
func endsOf(r *sim.Result) map[string]any {
	all := map[string]any{}
	for id, o := range outcomeOf(r).objects {
		content := o.(map[string]any)
		meta := content["metadata"].(map[string]any)
		namespace := textOf(meta, "namespace")
		kind, name, _ := strings.Cut(id, " ")
		if kind == "Namespace" || kind == "Node" || kind == standin.KindVolume { // there may be one of each case
			namespace = cmp.Or(standin.String(content, "spec", "claimRef", "namespace"), name)
		}
		if namespace == "" || slices.Contains(furniture, kind+" "+textOf(meta, "name")) || kind == "Event" {
			continue
		}
		if all[namespace] == nil {
			all[namespace] = map[string]any{}
		}
		kinds := all[namespace].(map[string]any)
		list, _ := kinds[kind].([]any)
		kinds[kind] = append(list, anyOf(content))
	}
	for _, kinds := range all {
		for _, list := range kinds.(map[string]any) {
			slices.SortFunc(list.([]any), func(a, b any) int { return strings.Compare(show(a), show(b)) })
		}
	}
	return all
}

// differs is what two clusters differ in: the number that an outcome gives a generated name, the address and the
// place of a pod, and at which of its steps a rollout that goes on was seen last.
var differs = regexp.MustCompile(`#\d+|\b10\.\d+\.\d+\.\d+\b|\b(node|zone)-[abc]\b|\bw\d+(-\w+)?-[bcdfghjklmnpqrstvwxz2456789]{5}\b` +
	`|^(NewReplicaSetCreated|FoundNewReplicaSet|ReplicaSetUpdated)$|^((Created|Found) new replica set "[^"]*"|ReplicaSet "[^"]*" is progressing\.)$`)

// anyOf is an object as any of its sort.
func anyOf(v any) any {
	switch x := v.(type) {
	case map[string]any:
		out := make(map[string]any, len(x))
		for k, e := range x {
			out[k] = anyOf(e)
		}
		return out
	case []any:
		out := make([]any, 0, len(x))
		for _, e := range x {
			out = append(out, anyOf(e))
		}
		return out
	case string:
		return differs.ReplaceAllString(x, "any")
	}
	return v
}

// TestWorkloadsAreWellFormed needs no real server.
func TestWorkloadsAreWellFormed(t *testing.T) {
	all := workloads()
	if len(all) < 120 {
		t.Errorf("want at least 120 cases, found %d", len(all))
	}
	story := workloadStory(t, working, 0, all...)
	if len(story.Timeline) < 2*len(all) {
		t.Errorf("want a namespace and an object of each case, found %d events", len(story.Timeline))
	}
}
