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
	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A workload is a case that changes objects in a namespace of its own. In its YAML, NS is replaced
// by the case's name and ID by the name of its main object, which is unique across cases.
type workload struct {
	name string
	// pods has the rules for container behavior, one per line.
	pods string
	// events has the timeline events, one per line.
	events string
	id     string
	// variation marks a case that repeats an action on another workload of the same kind. The sample leaves it out.
	variation bool
}

// The times of the steps of a case. The cluster converges between two steps.
const (
	created = 2 * time.Second
	acted   = 22 * time.Second
	again   = 42 * time.Second
	settled = 75 * time.Second
)

// fullCluster selects all fakes of a cluster.
var fullCluster = []string{"cluster"}

// template is a pod template. %s takes additional fields of the pod spec.
const template = `template: {metadata: {labels: {case: NS}}, spec: {%s containers: [{name: c, image: "c:1"}]}}`

// longRunning are the workloads whose pods run forever. The first of each kind has the default settings.
var longRunning = []struct{ name, kind, object string }{
	{"deployment", "Deployment", longRunningObject("apps/v1", "Deployment", "replicas: 2,")},
	{"deployment-one-by-one", "Deployment", longRunningObject("apps/v1", "Deployment", "replicas: 3, strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}},")},
	{"deployment-recreated", "Deployment", longRunningObject("apps/v1", "Deployment", "replicas: 2, strategy: {type: Recreate},")},
	{"deployment-ready-for-long", "Deployment", longRunningObject("apps/v1", "Deployment", "replicas: 2, minReadySeconds: 3, revisionHistoryLimit: 0,")},
	{"replicaset", "ReplicaSet", longRunningObject("apps/v1", "ReplicaSet", "replicas: 2,")},
	{"replicationcontroller", "ReplicationController", strings.Replace(longRunningObject("v1", "ReplicationController", "replicas: 2,"), "{matchLabels: {case: NS}}", "{case: NS}", 1)},
	{"statefulset", "StatefulSet", longRunningObject("apps/v1", "StatefulSet", "replicas: 2, serviceName: ID,")},
	{"statefulset-parallel", "StatefulSet", longRunningObject("apps/v1", "StatefulSet", "replicas: 3, serviceName: ID, podManagementPolicy: Parallel,")},
	{"statefulset-in-parts", "StatefulSet", longRunningObject("apps/v1", "StatefulSet", "replicas: 3, serviceName: ID, updateStrategy: {rollingUpdate: {partition: 2}},")},
	{"statefulset-by-hand", "StatefulSet", longRunningObject("apps/v1", "StatefulSet", "replicas: 2, serviceName: ID, updateStrategy: {type: OnDelete},")},
	{"statefulset-with-claims", "StatefulSet", longRunningObject("apps/v1", "StatefulSet", "replicas: 2, serviceName: ID, persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}, "+claims)},
	{"daemonset", "DaemonSet", longRunningObject("apps/v1", "DaemonSet", "")},
	{"daemonset-with-surge", "DaemonSet", longRunningObject("apps/v1", "DaemonSet", "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}},")},
	{"daemonset-by-hand", "DaemonSet", longRunningObject("apps/v1", "DaemonSet", "updateStrategy: {type: OnDelete},")},
}

const claims = "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: standard, resources: {requests: {storage: 1Gi}}}}],"

func longRunningObject(apiVersion, kind, spec string) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {namespace: NS, name: ID}, spec: {%s selector: {matchLabels: {case: NS}}, %s}}",
		apiVersion, kind, spec, fmt.Sprintf(template, ""))
}

// actions are applied to each long-running workload. KIND is replaced by its kind.
var actions = []struct {
	name string
	// not is a kind to which the action does not apply.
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

// sampledActions are the actions that the sample applies to every long-running workload, because its settings decide
// their outcome. The other actions go only to the first workload of each kind.
var sampledActions = []string{"shrinks", "new-image", "deleted-in-the-background"}

// workloads returns all workload cases.
func workloads() (all []workload) {
	for i, r := range longRunning {
		first := i == 0 || longRunning[i-1].kind != r.kind
		for _, a := range actions {
			if a.not == r.kind {
				continue
			}
			all = append(all, workload{name: r.name + "-" + a.name, pods: a.pods, variation: !first && !slices.Contains(sampledActions, a.name),
				events: fmt.Sprintf("{at: CREATED, apply: %s}\n%s", r.object, strings.ReplaceAll(a.events, "KIND", r.kind))})
		}
	}
	all = slices.Concat(all, otherWorkloads, storageCases, garbageCases())
	for i := range all {
		all[i].id = fmt.Sprintf("w%d", i)
	}
	return all
}

// filled parses lines of YAML after substituting the case's names and times.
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

// workloadScenario returns one scenario for several cases. The argument "apart" is the interval
// between their starts.
func workloadScenario(tb testing.TB, fakes []string, apart time.Duration, all ...workload) *run.LoadedScenario {
	tb.Helper()
	_, objects := cluster.Working()
	given := map[string]any{"fakes": fakes, "objects": objects}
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
	scenarios, err := simulator.Load(file)
	if err != nil {
		tb.Fatal(err)
	}
	return scenarios[0]
}

// namespaceDefaults are the objects in every namespace, created by controllers that are not
// compared.
var namespaceDefaults = []string{"ConfigMap kube-root-ca.crt", "ServiceAccount default"}

// finalObjects returns the final objects of each namespace, by kind. Objects with generated names
// are interchangeable.
func finalObjects(r *sim.Result) map[string]any {
	all := map[string]any{}
	for id, o := range outcomeOf(r).objects {
		content := o.(map[string]any)
		meta := content["metadata"].(map[string]any)
		namespace := textOf(meta, "namespace")
		kind, name, _ := strings.Cut(id, " ")
		if kind == "Namespace" || kind == "Node" || kind == fakekit.KindVolume { // cluster-scoped, but each belongs to one case
			namespace = cmp.Or(fakekit.String(content, "spec", "claimRef", "namespace"), name)
		}
		if namespace == "" || slices.Contains(namespaceDefaults, kind+" "+textOf(meta, "name")) || kind == "Event" {
			continue
		}
		if all[namespace] == nil {
			all[namespace] = map[string]any{}
		}
		if kind == "Node" {
			sortTaints(content)
		}
		kinds := all[namespace].(map[string]any)
		list, _ := kinds[kind].([]any)
		kinds[kind] = append(list, anonymize(content))
	}
	for _, kinds := range all {
		for _, list := range kinds.(map[string]any) {
			slices.SortFunc(list.([]any), func(a, b any) int { return strings.Compare(show(a), show(b)) })
		}
	}
	return all
}

// sortTaints sorts the taints of a node, whose order has no meaning. The real node lifecycle
// controller adds the NoSchedule and the NoExecute taint of a lost node from two workers, and either
// worker can be first.
func sortTaints(node map[string]any) {
	spec, _ := node["spec"].(map[string]any)
	taints, _ := spec["taints"].([]any)
	slices.SortFunc(taints, func(a, b any) int { return strings.Compare(show(a), show(b)) })
}

// variableParts matches what may differ between two clusters: the number of a generated name, the
// address and node of a pod, and the last observed step of an unfinished rollout.
var variableParts = regexp.MustCompile(`#\d+|\b10\.\d+\.\d+\.\d+\b|\b(node|zone)-[abc]\b|\bw\d+(-\w+)?-[bcdfghjklmnpqrstvwxz2456789]{5}\b` +
	`|^(NewReplicaSetCreated|FoundNewReplicaSet|ReplicaSetUpdated)$|^((Created|Found) new replica set "[^"]*"|ReplicaSet "[^"]*" is progressing\.)$`)

// anonymize replaces the variable parts of an object.
func anonymize(v any) any {
	switch x := v.(type) {
	case map[string]any:
		out := make(map[string]any, len(x))
		for k, e := range x {
			out[k] = anonymize(e)
		}
		return out
	case []any:
		out := make([]any, 0, len(x))
		for _, e := range x {
			out = append(out, anonymize(e))
		}
		return out
	case string:
		return variableParts.ReplaceAllString(x, "any")
	}
	return v
}

// TestWorkloadsAreWellFormed checks that the workload cases form a valid scenario.
func TestWorkloadsAreWellFormed(t *testing.T) {
	all := workloads()
	if len(all) < 120 {
		t.Errorf("want at least 120 cases, found %d", len(all))
	}
	scenario := workloadScenario(t, fullCluster, 0, all...)
	if len(scenario.Timeline) < 2*len(all) {
		t.Errorf("want a namespace and an object of each case, found %d events", len(scenario.Timeline))
	}
}
