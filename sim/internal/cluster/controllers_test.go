package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// load compiles a scenario, given without its header, that runs all simulated cluster components.
func load(t testing.TB, text string) *run.LoadedScenario {
	t.Helper()
	return loadIn(t, "cluster", text)
}

func loadIn(t testing.TB, fakes, text string) *run.LoadedScenario {
	t.Helper()
	header := "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: works}\ngiven:\n  fakes: " + fakes
	file := filepath.Join(t.TempDir(), "works.yaml")
	if err := os.WriteFile(file, []byte(header+text), 0o600); err != nil {
		t.Fatal(err)
	}
	scenario, err := loadScenario(file)
	if err != nil {
		t.Fatal(err)
	}
	return scenario
}

// passTwice runs a scenario twice. Both runs must take the same steps, and all checks must pass.
func passTwice(t *testing.T, text string) *sim.Result {
	t.Helper()
	first := runTwice(t, load(t, text))
	for _, c := range first.Checks {
		if !c.OK {
			t.Errorf("%s: %s", c.Name, c.Message)
		}
	}
	return first
}

// passRepeatedly is passTwice with more runs, for a scenario in which two runs can agree by chance.
func passRepeatedly(t *testing.T, text string, runs int) *sim.Result {
	t.Helper()
	first := passTwice(t, text)
	scenario := load(t, text)
	for range runs - 2 {
		r := run.Confirm(first, sim.Run(t, scenario, "none", sim.Options{Seed: 7}))
		if r.Status != run.Judged {
			t.Fatal(r.Status, r.Detail)
		}
	}
	return first
}

// started returns the controllers that a run started.
func started(r *sim.Result) (all []string) {
	for _, s := range r.Trace.Steps {
		if s.Point.Verb == engine.VerbStart {
			all = append(all, s.Point.Process)
		}
	}
	return all
}

// count returns the number of steps that match.
func count(r *sim.Result, of func(engine.Point) bool) (n int) {
	for _, s := range r.Trace.Steps {
		if of(s.Point) {
			n++
		}
	}
	return n
}

const web = `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {namespace: default, name: web}
      spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}}
  - at: 30s
    name: updated
    patch: {kind: Deployment, name: default/web, merge: {spec: {template: {spec: {containers: [{name: web, image: "web:2"}]}}}}}
expect:
  - name: rolled
    eventually: 'deployment("default/web").status.?updatedReplicas.orValue(0) == 3 && deployment("default/web").status.?availableReplicas.orValue(0) == 3 && pods().size() == 3'
    within: 30s
    of: updated
  - {name: comes-to-rest, settles: 30s}
`

// A rolling update starts the Deployment and ReplicaSet controllers and no others.
func TestRollingUpdate(t *testing.T) {
	if got := strings.Join(started(passTwice(t, web)), " "); got != "deployment-controller replicaset-controller" {
		t.Errorf("want two controllers started, got %s", got)
	}
}

// A controller of Kubernetes sends 30 requests at once, and 20 a second from then on.
func TestAControllerKeepsItsRateLimit(t *testing.T) {
	r := passTwice(t, `
timeline:
  - at: 1s
    name: scaled
    apply:
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata: {namespace: default, name: web}
      spec: {replicas: 60, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}}
until: 5s
expect:
  - {name: created, eventually: 'pods().size() == 60', within: 3s, of: scaled}
`)
	early := 0
	for _, s := range r.Trace.Steps {
		if s.Point.Process == "replicaset-controller" && s.Point.Verb == "create" && s.Point.Kind == "Pod" && s.At < 2*time.Second {
			early++
		}
	}
	if early < 30 || early > 50 {
		t.Errorf("expected 30 to 50 creations in the first second, found %d", early)
	}
}

// The controller finds all pods at once, and would list them in map order.
func TestEndpointsOfASliceAreSorted(t *testing.T) {
	passTwice(t, `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {namespace: default, name: web}
      spec: {replicas: 12, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}}
  - at: 20s
    name: exposed
    apply: {apiVersion: v1, kind: Service, metadata: {namespace: default, name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
expect:
  - name: sorted
    eventually: >
      endpointslices().exists(s, has(s.endpoints) && s.endpoints.size() == 12 &&
        [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10].all(i, s.endpoints[i].addresses[0] < s.endpoints[i + 1].addresses[0]))
    within: 5s
    of: exposed
`)
}

// The endpoints controller starts with a Service in one queue and its pod in another. The Service's
// worker must always go first, so the pod makes the controller reconcile the Service a second time.
func TestWorkersOfTwoQueuesStartInOneOrder(t *testing.T) {
	r := passTwice(t, `
timeline:
  - at: 1s
    apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web, labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
  - at: 20s
    name: exposed
    apply: {apiVersion: v1, kind: Service, metadata: {namespace: default, name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
expect:
  - {name: comes-to-rest, settles: 30s}
`)
	creations := count(r, func(p engine.Point) bool { return p.Verb == "create" && p.Kind == "Endpoints" })
	if creations != 2 {
		t.Errorf("expected two attempts to create the Endpoints, found %d", creations)
	}
}

// TestStatefulSetDaemonSetAndEndpoints covers a StatefulSet with claims, a DaemonSet, and the
// endpoints of ready pods.
func TestStatefulSetDaemonSetAndEndpoints(t *testing.T) {
	passTwice(t, `
timeline:
  - at: 1s
    apply: {apiVersion: v1, kind: Service, metadata: {namespace: default, name: db}, spec: {clusterIP: None, selector: {app: db}, ports: [{port: 5432}]}}
  - at: 1s
    name: created
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {namespace: default, name: db}
      spec:
        serviceName: db
        replicas: 2
        selector: {matchLabels: {app: db}}
        template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  - at: 2s
    apply:
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {namespace: default, name: agent}
      spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: agent}]}}}
expect:
  - {name: db-is-ready, eventually: 'statefulset("default/db").status.?readyReplicas.orValue(0) == 2', within: 30s, of: created}
  - {name: volumes-are-bound, eventually: 'persistentvolumeclaims().size() == 2 && persistentvolumeclaims().all(c, c.status.phase == "Bound")', within: 30s, of: created}
  - {name: agents-run, eventually: 'daemonset("default/agent").status.?numberReady.orValue(0) == 3', within: 30s, of: created}
  - {name: slices-have-endpoints, eventually: 'endpointslices().exists(s, has(s.endpoints) && s.endpoints.size() == 2)', within: 30s, of: created}
  - {name: endpoints-are-there, eventually: 'endpoints("default/db") != null && has(endpoints("default/db").subsets)', within: 30s, of: created}
`)
}

// When several Services select the same pod, they are reconciled in a deterministic order.
func TestServicesOfOnePod(t *testing.T) {
	var services strings.Builder
	services.WriteString("\ntimeline:\n")
	for _, name := range []string{"a", "b", "c", "d"} {
		services.WriteString("  - {at: 1s, apply: {apiVersion: v1, kind: Service, metadata: {namespace: default, name: " + name + "}, spec: {selector: {app: web}, ports: [{port: 80}]}}}\n")
	}
	services.WriteString("  - {at: 2s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web, labels: {app: web}}, spec: {containers: [{name: c, image: c}]}}}\nuntil: 20s\n")
	passRepeatedly(t, services.String(), 21)
}

// Creating five pods and their claims makes ten different Events, from which on the recorder combines
// them. The rolling update then repeats five of the messages.
func TestCombinedEventsRepeat(t *testing.T) {
	const text = `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {namespace: default, name: db}
      spec:
        serviceName: db
        replicas: 5
        selector: {matchLabels: {app: db}}
        template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "db:1"}]}}
        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  - at: 1m
    name: updated
    patch: {kind: StatefulSet, name: default/db, merge: {spec: {template: {spec: {containers: [{name: db, image: "db:2"}]}}}}}
expect:
  - {name: rolled, eventually: 'pods().size() == 5 && pods().all(p, p.spec.containers[0].image == "db:2")', within: 1m, of: updated}
`
	passRepeatedly(t, text, 8)
}

// TestFailingWorkloads checks that Jobs complete, retry and finally fail, that slow and crashing
// pods report their state, and that a pod without a volume waits without a hot loop.
func TestFailingWorkloads(t *testing.T) {
	passTwice(t, `
  pods:
    - {match: app=broken, fails: {exitCode: 3, after: 1s}}
    - {match: app=shaky, fails: {after: 5s, times: 2}}
    - {match: app=slow, ready: after 20s}
    - {match: app=lame, ready: never}
timeline:
  - {at: 1s, apply: {apiVersion: batch/v1, kind: Job, metadata: {namespace: default, name: fine}, spec: {completions: 3, parallelism: 2, template: {spec: {restartPolicy: Never, containers: [{name: c, image: c}]}}}}}
  - {at: 1s, apply: {apiVersion: batch/v1, kind: Job, metadata: {namespace: default, name: broken}, spec: {backoffLimit: 2, template: {metadata: {labels: {app: broken}}, spec: {restartPolicy: Never, containers: [{name: c, image: c}]}}}}}
  - {at: 1s, apply: {apiVersion: batch/v1, kind: Job, metadata: {namespace: default, name: shaky}, spec: {template: {metadata: {labels: {app: shaky}}, spec: {restartPolicy: OnFailure, containers: [{name: c, image: c}]}}}}}
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: slow, labels: {app: slow}}, spec: {containers: [{name: c, image: c}]}}}
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: lame, labels: {app: lame}}, spec: {containers: [{name: c, image: c}]}}}
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: crashing, labels: {app: broken}}, spec: {containers: [{name: c, image: c}]}}}
  - at: 2s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {namespace: default, name: stuck}
      spec:
        serviceName: stuck
        selector: {matchLabels: {app: stuck}}
        template: {metadata: {labels: {app: stuck}}, spec: {containers: [{name: db, image: db}]}}
        volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: nowhere, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
until: 10m
expect:
  - {name: completes, eventually: 'job("default/fine").status.?succeeded.orValue(0) == 3 && job("default/fine").status.conditions.exists(c, c.type == "Complete")', within: 30s}
  - {name: given-up, eventually: 'job("default/broken").status.?failed.orValue(0) == 3 && job("default/broken").status.conditions.exists(c, c.type == "Failed")', within: 3m}
  - {name: restarted, eventually: 'job("default/shaky").status.?succeeded.orValue(0) == 1 && pods().exists(p, p.metadata.?labels.?app.orValue("") == "shaky" && p.status.containerStatuses[0].restartCount == 2)', within: 1m}
  - {name: not-ready-early, never: 'pod("default/slow").status.conditions.exists(c, c.type == "Ready" && c.status == "True" && c.lastTransitionTime == pod("default/slow").status.startTime)'}
  - {name: ready-in-the-end, eventually: 'pod("default/slow").status.conditions.exists(c, c.type == "Ready" && c.status == "True")', within: 30s}
  - {name: never-ready, never: 'pod("default/lame").status.conditions.exists(c, c.type == "Ready" && c.status == "True")'}
  - {name: backs-off, eventually: 'pod("default/crashing").status.containerStatuses[0].state.waiting.reason == "CrashLoopBackOff"', within: 30s}
  - {name: no-volume-no-pod, never: 'pod("default/stuck-0").status.phase == "Running"'}
`)
}

// A PodDisruptionBudget allows one eviction at a time, once enough other pods are ready.
func TestEvictionsRespectBudget(t *testing.T) {
	passTwice(t, `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {namespace: default, name: db}
      spec: {serviceName: db, replicas: 3, selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}}
  - at: 1s
    apply: {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {namespace: default, name: db}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: db}}}}
  - {at: 30s, evict: default/db-0}
  - {at: 60s, name: second, evict: default/db-1}
expect:
  - {name: one-may-go, eventually: 'poddisruptionbudget("default/db").status.?disruptionsAllowed.orValue(0) == 1', within: 30s}
  - {name: all-come-back, eventually: 'statefulset("default/db").status.?readyReplicas.orValue(0) == 3', within: 30s, of: second}
`)
}

// A controller that a scenario excludes from the cluster does not start.
func TestExcludedController(t *testing.T) {
	scenario := load(t, web)
	whole := sim.Run(t, scenario, "none", sim.Options{Seed: 7})
	scenario = loadIn(t, "[cluster, -replicaset-controller]", web)
	without := sim.Run(t, scenario, "none", sim.Options{Seed: 7})
	if got := strings.Join(started(without), " "); got != "deployment-controller" || whole.Red() || !without.Red() {
		t.Errorf("want only the Deployment controller, and no pods, got %s: %v", got, without.Failed())
	}
}

// A scenario with a single pod starts no controller.
func TestSinglePodStartsNoController(t *testing.T) {
	r := passTwice(t, `
timeline:
  - at: 1s
    apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web}, spec: {containers: [{name: web, image: web}]}}
expect:
  - {name: runs, eventually: 'pod("default/web") != null && pod("default/web").status.phase == "Running"', within: 30s}
`)
	if all := started(r); len(all) > 0 {
		t.Errorf("want no controller started, got %v", all)
	}
}

func BenchmarkRollingUpdate(b *testing.B) {
	scenario := load(b, web)
	for b.Loop() {
		sim.Run(new(testing.T), scenario, "none", sim.Options{Seed: 7})
	}
}

// The StatefulSet controller creates claims in map order, but every run must have the same order.
func TestStatefulSetClaimOrder(t *testing.T) {
	for name, more := range map[string]string{
		"new claims": "",
		// The controller cannot create the pod again while its claims terminate, and lists them in its Events.
		"deleted claims": `
  - {at: 30s, patch: {kind: PersistentVolumeClaim, name: default/data-db-1, merge: {metadata: {finalizers: [example.com/hold]}}}}
  - {at: 30s, patch: {kind: PersistentVolumeClaim, name: default/logs-db-1, merge: {metadata: {finalizers: [example.com/hold]}}}}
  - {at: 31s, delete: {kind: PersistentVolumeClaim, name: default/data-db-1}}
  - {at: 31s, delete: {kind: PersistentVolumeClaim, name: default/logs-db-1}}
  - {at: 32s, delete: {kind: Pod, name: default/db-1}}`,
	} {
		t.Run(name, func(t *testing.T) { testClaimOrder(t, more) })
	}
}

func testClaimOrder(t *testing.T, moreEvents string) {
	t.Helper()
	text := `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {namespace: default, name: db}
      spec:
        replicas: 2
        serviceName: db
        selector: {matchLabels: {app: db}}
        template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}], volumes: [{name: own, emptyDir: {}}]}}
        volumeClaimTemplates:
          - {metadata: {name: data}, spec: &disk {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
          - {metadata: {name: conf}, spec: *disk}
          - {metadata: {name: logs}, spec: *disk}
          - {metadata: {name: temp}, spec: *disk}` + moreEvents + `
expect:
  - {name: ready, eventually: 'statefulset("default/db").status.?readyReplicas.orValue(0) == 2 && persistentvolumeclaims().size() == 8', within: 2m}
  - {name: comes-to-rest, settles: 30s}
`
	first := passRepeatedly(t, text, 9)
	if first.Red() {
		t.Fatal(first.Failed())
	}
	events := count(first, func(p engine.Point) bool { return p.Process == "statefulset-controller" && p.Kind == "Event" })
	if events != 2 {
		t.Errorf("want one Event per pod and none for claims, got %d", events)
	}
}

// A controller with many pods handles several pod events in one reconcile.
func TestManyPods(t *testing.T) {
	r := sim.Run(t, load(t, strings.ReplaceAll(manyPods, "1000", "500")), "none", sim.Options{Seed: 7})
	updates := count(r, func(p engine.Point) bool { return p.Process == "replicaset-controller" && p.Verb == "update" })
	if updates == 0 || updates > 450 || r.Red() {
		t.Errorf("want 500 pods counted in at most 450 updates, got %d: %v", updates, r.Failed())
	}
}

const manyPods = `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {namespace: default, name: web}
      spec: {replicas: 1000, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}}
until: 2m
expect:
  - {name: all, eventually: 'deployment("default/web").status.?readyReplicas.orValue(0) == 1000', within: 1m}
`

// BenchmarkManyPods runs a Deployment until its 1,000 pods are ready.
func BenchmarkManyPods(b *testing.B) {
	scenario := load(b, manyPods)
	for b.Loop() {
		if r := sim.Run(new(testing.T), scenario, "none", sim.Options{Seed: 7}); r.Red() {
			b.Fatal(r.Failed())
		}
	}
}

// When a pod loses its owner, one event handler enqueues the owner twice. A worker must not be able
// to take the key in between, because the owner would then be reconciled once more.
func TestOrphaningRepeats(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: the race shows once in hundreds of runs")
	}
	const text = `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {namespace: default, name: db}
      spec:
        serviceName: db
        selector: {matchLabels: {app: db}}
        template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
  - {at: 10s, name: deleted, delete: {kind: StatefulSet, name: default/db, propagation: Orphan}}
expect:
  - {name: orphaned, eventually: 'statefulset("default/db") == null && pods().size() == 1', within: 5s, of: deleted}
`
	passRepeatedly(t, text, 1000)
}
