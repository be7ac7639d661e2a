package cluster_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/itchyny/gojq"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/stages"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const widgets = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`

// objects holds the objects that the KWOK Stages under test select.
const objects = `
apiVersion: v1
kind: Pod
metadata: {name: a, namespace: default, labels: {app: db, flaky: "true"}, annotations: {wait: 7s, next: "2"}}
spec: {nodeName: node-a, containers: [{name: main, image: db}, {name: side, image: log}]}
---
apiVersion: v1
kind: Node
metadata: {name: node-a, labels: {broken: "true"}}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: a, namespace: default, labels: {size: big}, annotations: {phase-after: 3s, until: "2030-01-01T00:00:09Z"}, finalizers: [example.com/hold, example.com/other]}
spec: {replicas: 3, parts: [{name: x, done: true}, {name: y, done: false}], ready: false}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: default}
spec: {accessModes: [ReadWriteOnce], storageClassName: slow, resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: default}
spec: {replicas: 2, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: once, namespace: default}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: front, namespace: default}
spec: {type: LoadBalancer, ports: [{port: 80}]}
`

func startStages(t *testing.T, text string) (*clustertest.Stage, error) {
	t.Helper()
	custom, err := crd.Read([]byte(widgets))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "stage.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s := clustertest.New(t, custom)
	all, err := stages.Load(append(apiserver.Builtin(), custom...), file)
	if err != nil {
		return nil, err
	}
	s.Load(objects)
	_, err = cluster.New(s.Host(), []fakekit.Definition{stages.Fake(all)}, []string{stages.Name}, nil)
	return s, err
}

// stage returns a complete Stage manifest.
func stage(ref, spec string) string {
	group, kind, _ := strings.Cut(ref, " ")
	return fmt.Sprintf("apiVersion: kwok.x-k8s.io/v1alpha1\nkind: Stage\nmetadata:\n  name: under-test\nspec:\n  resourceRef:\n    apiGroup: %s\n    kind: %s\n%s",
		group, kind, strings.ReplaceAll("\n"+strings.TrimSpace(spec), "\n", "\n  "))
}

const (
	pod, node, widget, claim = "v1 Pod", "v1 Node", "example.com/v1 Widget", "v1 PersistentVolumeClaim"
	notDone                  = "selector: {matchExpressions: [{key: .status.phase, operator: NotIn, values: [Done]}]}\n"
	done                     = "next: {statusTemplate: 'phase: Done'}"
	isDone                   = `.status.phase == "Done"`
)

// TestStages checks that each KWOK Stage takes effect after its delay and not before.
func TestStages(t *testing.T) {
	for _, c := range []struct {
		name, of, spec string
		after          time.Duration
		want           string // a jq condition on the object; empty if the object must be gone
	}{
		{"any phase but one", widget, notDone + done, 0, isDone},
		{"a label", widget, "selector: {matchLabels: {size: big}, matchExpressions: [{key: .status, operator: DoesNotExist}]}\n" + done, 0, isDone},
		{"an annotation", widget, "selector: {matchAnnotations: {phase-after: 3s}, matchExpressions: [{key: .status, operator: DoesNotExist}]}\n" + done, 0, isDone},
		{"a field that exists", widget, "selector: {matchExpressions: [{key: .spec.parts, operator: Exists}, {key: .status, operator: DoesNotExist}]}\n" + done, 0, isDone},
		{"a label by jq", widget, `selector: {matchExpressions: [{key: '.metadata.labels["size"]', operator: In, values: [big]}, {key: .status, operator: DoesNotExist}]}` + "\n" + done, 0, isDone},
		{"one of a list by jq", widget, `selector: {matchExpressions: [{key: '.spec.parts.[] | select( .name == "x" ) | .done', operator: In, values: ["true"]}, {key: .status, operator: DoesNotExist}]}` + "\n" + done, 0, isDone},
		{"a number", widget, "selector: {matchExpressions: [{key: .spec.replicas, operator: In, values: ['3']}, {key: .status, operator: DoesNotExist}]}\n" + done, 0, isDone},
		{"jq in its newer form", widget, "selector: {matchExpressions: [{jq: {key: .status, operator: DoesNotExist}}]}\n" + done, 0, isDone},
		{"CEL", widget, "selector: {matchExpressions: [{cel: {expression: '!has(self.status)'}}, {cel: {expression: self.spec.replicas > 2}}]}\n" + done, 0, isDone},
		{"a delay", widget, notDone + "delay: {durationMilliseconds: 5000}\n" + done, 5 * time.Second, isDone},
		{"a delay with jitter", widget, notDone + "delay: {durationMilliseconds: 5000, jitterDurationMilliseconds: 5001}\n" + done, 5 * time.Second, isDone},
		{"a shorter jitter is the delay", widget, notDone + "delay: {durationMilliseconds: 5000, jitterDurationMilliseconds: 1000}\n" + done, time.Second, isDone},
		{"a delay from an annotation", widget, notDone + "delay: {durationMilliseconds: 1, durationFrom: {expressionFrom: '.metadata.annotations[\"phase-after\"]'}}\n" + done, 3 * time.Second, isDone},
		{"a delay until an instant", widget, notDone + "delay: {durationFrom: {expressionFrom: .metadata.annotations.until}}\n" + done, 9 * time.Second, isDone},
		{"a delay whose field is missing", widget, notDone + "delay: {durationMilliseconds: 2000, durationFrom: {expressionFrom: .metadata.annotations.none}}\n" + done, 2 * time.Second, isDone},
		{"a delay by CEL", widget, notDone + "delay: {durationFrom: {cel: {expression: 'duration(\"4s\")'}}}\n" + done, 4 * time.Second, isDone},
		{"a weight", widget, notDone + "weight: 10\nweightFrom: {jq: {expression: .spec.replicas}}\n" + done, 0, isDone},
		{"a finalizer is added", widget, notDone + "next: {finalizers: {add: [{value: example.com/new}]}}", 0, `.metadata.finalizers | length == 3`},
		{"a finalizer is removed", widget, notDone + "next: {finalizers: {remove: [{value: example.com/hold}]}}", 0, `.metadata.finalizers == ["example.com/other"]`},
		{"all finalizers are removed", widget, notDone + "next: {finalizers: {empty: true}}", 0, `.metadata.finalizers | length == 0`},
		{"finalizers are removed and the object is deleted", widget, notDone + "next: {finalizers: {empty: true}, delete: true}", 0, ""},
		{"another subresource", widget, notDone + "next: {statusTemplate: 'phase: Done', statusSubresource: status, statusPatchAs: {username: somebody}}", 0, isDone},
		{"a patch of the spec", widget, "selector: {matchExpressions: [{key: .spec.ready, operator: In, values: ['false']}]}\nnext: {patches: [{root: spec, template: 'ready: true', type: merge}]}", 0, `.spec.ready`},
		{"a JSON patch", widget, "selector: {matchExpressions: [{key: .spec.ready, operator: In, values: ['false']}]}\nnext: {patches: [{root: spec, template: '[{op: replace, path: /ready, value: true}]', type: json}]}", 0, `.spec.ready`},
		{"steps", claim, `
selector: {matchExpressions: [{cel: {expression: self.spec.storageClassName == 'slow'}}, {cel: {expression: '!has(self.spec.volumeName)'}}]}
steps:
- apply:
    template: |
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: 'pvc-{{ .metadata.uid }}'}
      spec:
        accessModes:
        {{ YAML .spec.accessModes 1 }}
        capacity:
        {{ YAML .spec.resources.requests 2 }}
        storageClassName: {{ .spec.storageClassName | Quote }}
        hostPath: {path: /tmp}
- patch: {root: spec, template: 'volumeName: pvc-{{ .metadata.uid }}'}
- patch: {root: status, subresource: status, template: 'phase: Bound'}`, 0, `.status.phase == "Bound" and $volumes == 1`},
		{"a pod that becomes ready", pod, `
selector:
  matchExpressions:
  - key: '.metadata.deletionTimestamp'
    operator: 'DoesNotExist'
  - key: '.status.conditions.[] | select( .type == "Ready" ) | .status'
    operator: 'NotIn'
    values: ['True']
delay: {durationMilliseconds: 1000, durationFrom: {expressionFrom: '.metadata.annotations["wait"]'}}
next:
  event: {type: Normal, reason: Started, message: it runs}
  statusTemplate: |
    {{ $now := Now }}
    {{ $all := or .metadata.annotations dict }}
    conditions:
    - {type: Ready, status: "True", lastTransitionTime: {{ $now | Quote }}}
    containerStatuses:
    {{ range $index, $item := .spec.containers }}
    - name: {{ $item.name | Quote }}
      image: {{ $item.image | Quote }}
      ready: true
      restartCount: {{ index $all "next" | int }}
      state: {running: {startedAt: {{ $now | Quote }}}}
    {{ end }}
    hostIP: {{ NodeIPWith .spec.nodeName | Quote }}
    podIP: {{ PodIPWith .spec.nodeName ( or .spec.hostNetwork false ) ( or .metadata.uid "" ) .metadata.name .metadata.namespace | Quote }}
    phase: Running`, 7 * time.Second, `.status.phase == "Running" and (.status.containerStatuses | length) == 2 and .status.containerStatuses[0].restartCount == 2 and $events == 1`},
		{"a pod that fails", pod, `
selector: {matchLabels: {flaky: "true"}, matchExpressions: [{key: .status.phase, operator: In, values: [Pending]}]}
next: {statusTemplate: '{phase: Failed, reason: {{ upper "evicted" | quote }}}'}`, 0, `.status.phase == "Failed" and .status.reason == "EVICTED"`},
		{"a pod is deleted", pod, "selector: {matchLabels: {app: db}}\nnext: {delete: true}", 0, ""},
		{"a node gets its conditions", node, `
selector: {matchExpressions: [{key: '.status.conditions.[] | select( .type == "Ready" ) | .status', operator: NotIn, values: ['True']}]}
next:
  statusTemplate: |
    conditions:
    {{ range NodeConditions }}
    - type: {{ .type | Quote }}
      status: {{ .status | Quote }}
      reason: {{ .reason | Quote }}
      lastHeartbeatTime: {{ Now | Quote }}
    {{ end }}
    addresses: [{type: InternalIP, address: {{ NodeIP | Quote }}}]
    allocatable:
    {{ with .status.allocatable }}{{ YAML . 1 }}{{ else }}
      cpu: 1k
      memory: 1Ti
    {{ end }}
    phase: Running`, 0, `(.status.conditions | length) == 5 and .status.allocatable.cpu == "1k"`},
		{"a Deployment", "apps/v1 Deployment", "selector: {matchExpressions: [{key: .status.readyReplicas, operator: DoesNotExist}]}\nnext: {statusTemplate: 'replicas: {{ .spec.replicas }}\n\n    readyReplicas: {{ .spec.replicas }}'}", 0, `.status.readyReplicas == 2`},
		{"a Job", "batch/v1 Job", "selector: {matchExpressions: [{key: .status.startTime, operator: DoesNotExist}]}\nnext: {statusTemplate: 'startTime: {{ now | date \"2006-01-02T15:04:05Z\" | Quote }}'}", 0, `.status.startTime == "2030-01-01T00:00:00Z"`},
		{"a Service gets its address", "v1 Service", "selector: {matchExpressions: [{key: .spec.type, operator: In, values: [LoadBalancer]}, {key: '.status.loadBalancer.ingress.[].ip', operator: DoesNotExist}]}\ndelay: {durationMilliseconds: 30000}\nnext: {statusTemplate: 'loadBalancer: {ingress: [{ip: 192.0.2.1}]}'}", 30 * time.Second, `.status.loadBalancer.ingress[0].ip == "192.0.2.1"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := startStages(t, stage(c.of, c.spec))
			if err != nil {
				t.Fatal(err)
			}
			if c.after > 0 {
				s.Engine.Advance(c.after - 1)
				if holds(t, s, c.of, c.want) {
					t.Fatalf("the stage took effect before %v", c.after)
				}
			}
			s.Engine.Advance(c.after + 20*time.Millisecond)
			if !holds(t, s, c.of, c.want) {
				t.Errorf("want %s, found\n%v\nafter\n%s", c.want, s.API.List(strings.Fields(c.of)[1], "")[0].Content(), strings.Join(s.Deeds(), "\n"))
			}
		})
	}
}

func holds(t *testing.T, s *clustertest.Stage, of, want string) bool {
	t.Helper()
	all := s.API.List(strings.Fields(of)[1], "")
	if len(all) == 0 || want == "" {
		return len(all) == 0 && want == ""
	}
	text, err := json.Marshal(all[0].Content())
	if err != nil {
		t.Fatal(err)
	}
	var object any
	if err := json.Unmarshal(text, &object); err != nil {
		t.Fatal(err)
	}
	asked, err := gojq.Parse(want)
	if err != nil {
		t.Fatal(err)
	}
	code, err := gojq.Compile(asked, gojq.WithVariables([]string{"$volumes", "$events"}))
	if err != nil {
		t.Fatal(err)
	}
	found, _ := code.Run(object, len(s.API.List("PersistentVolume", "")), len(s.API.List("Event", ""))).Next()
	return found == true
}

// TestStagesTriggersItself checks that a KWOK Stage that matches its own output stops the run with a hot
// loop error that names the Stage.
func TestStagesTriggersItself(t *testing.T) {
	s, err := startStages(t, stage(widget, "selector: {}\nnext: {statusTemplate: 'at: {{ Now | Quote }}'}"))
	if err != nil {
		t.Fatal(err)
	}
	s.Engine.Advance(time.Minute)
	if stop := s.Engine.Stopped(); stop.Cause != engine.StopHotLoop || stop.Point.Detail != "stage under-test" {
		t.Errorf("want a hot loop of the stage, found %+v", stop)
	}
}

// TestStagesWeights checks that the choice among matching KWOK Stages follows their weights.
func TestStagesWeights(t *testing.T) {
	heavy := stage(widget, "weight: 1\n"+notDone+done)
	light := strings.NewReplacer("under-test", "other", "phase: Done", "phase: Never").Replace(stage(widget, "weight: 0\n"+notDone+done))
	s, err := startStages(t, light+"\n---\n"+heavy)
	if err != nil {
		t.Fatal(err)
	}
	if s.Engine.Advance(time.Second); !holds(t, s, widget, isDone) {
		t.Error("want the stage that has a weight")
	}
}

// TestInvalidStages checks that invalid and unsupported fields are reported with their position.
func TestInvalidStages(t *testing.T) {
	for _, c := range []struct{ of, spec, want string }{
		{widget, notDone + "next: {reboot: true}", "11:18: spec.next.reboot: this field is not supported"},
		{widget, "selector: {matchExpressions: [{key: '.a |', operator: Exists}]}", "10:39: spec.selector.matchExpressions[0].key: "},
		{widget, "selector: {matchExpressions: [{key: .a, operator: Near}]}", `want In, NotIn, Exists or DoesNotExist, found "Near"`},
		{widget, "selector: {matchExpressions: [{key: .a, operator: In}]}", "In and NotIn require values"},
		{widget, "selector: {matchExpressions: [{cel: {expression: Moon()}}]}", "undeclared reference to 'Moon'"},
		{widget, "selector: {}\nnext: {statusTemplate: '{{ moon }}'}", `function "moon" not defined`},
		{widget, "delay: soon", "spec: "},
		{"example.com/v1 Gadget", done, `7:5: spec.resourceRef: the cluster has no kind "Gadget" of example.com/v1`},
	} {
		if _, err := startStages(t, stage(c.of, c.spec)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want %q, found %v", c.spec, c.want, err)
		}
	}
}
