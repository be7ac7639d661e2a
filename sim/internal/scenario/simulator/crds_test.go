package simulator_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const gadgets = `apiVersion: v1
kind: ConfigMap
metadata: {name: beside, namespace: default}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.toys.example}
spec:
  group: toys.example
  names: {plural: gadgets, singular: gadget, kind: Gadget, listKind: GadgetList}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                color: {type: string}
                size: {type: integer}
              x-kubernetes-validations:
                - {rule: self.color == oldSelf.color, message: the colour stays}
`

const gadgetScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: gadget, control: true}
given:
  objects:
    - apiVersion: toys.example/v1
      kind: Gadget
      metadata: {name: g, namespace: default}
      spec: {color: red, size: 1}
    - apiVersion: batch/v1
      kind: Job
      metadata: {name: once, namespace: default}
      spec: {template: {spec: {restartPolicy: Never, containers: [{name: web, image: web}]}}}
controllers:
  - {name: toy-controller, type: toy}
timeline:
  - {at: 1s, patch: {kind: Gadget, name: default/g, merge: {spec: {size: 2}}}}
  - {at: 2s, patch: {kind: Gadget, name: default/g, merge: {spec: {color: blue}}}}
expect:
  - {name: grows, eventually: gadget("default/g").spec.size == 2, within: 3s}
  - {name: job, eventually: job("default/once").spec.backoffLimit == 6, within: 3s}
until: 5s
verdicts: {green: [none]}
`

func toySimulator(t *testing.T) *run.Simulator {
	t.Helper()
	m, err := sim.New(toy())
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// A scenario can use CRDs that are given to the simulator or named in the scenario. Their
// validation rules reject what a real server rejects.
func TestCustomKinds(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"gadgets.yml": gadgets, "gadget.yaml": gadgetScenario,
		"own.yaml": strings.NewReplacer("name: gadget,", "name: own,", "given:\n", "given:\n  crds: [gadgets.yml]\n").Replace(gadgetScenario),
	})
	given, err := toySimulator(t).With(filepath.Join(dir, "gadgets.yml"))
	if err != nil {
		t.Fatal(err)
	}
	for name, m := range map[string]*run.Simulator{"gadget.yaml": given, "own.yaml": toySimulator(t)} {
		t.Run(name, func(t *testing.T) {
			scenarios, err := m.Load(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			r := sim.Judge(t, scenarios[0], "none", sim.Options{Seed: 1})
			if failed := strings.Join(r.Failed(), ","); r.Status != run.Judged || failed != check.TimelineHappens {
				t.Fatalf("want only the invalid edit to fail the run, got %s %s: %+v", r.Status, failed, r.Checks)
			}
			const want = `Gadget.toys.example "g" is invalid: spec: Invalid value: the colour stays`
			if text := messageOf(r, check.TimelineHappens); !strings.Contains(text, want) {
				t.Errorf("want %q, got %s", want, text)
			}
		})
	}
}

func messageOf(r *run.Result, check string) string {
	for _, c := range r.Checks {
		if c.Name == check {
			return c.Message
		}
	}
	return ""
}

func TestCustomKindsInvalid(t *testing.T) {
	loaded := strings.Replace(gadgetScenario, "given:\n", "given:\n  crds: [crds.yaml]\n", 1)
	lost := testfiles.New(t, map[string]string{"gadget.yaml": loaded})
	if _, err := toySimulator(t).Load(filepath.Join(lost, "gadget.yaml")); err == nil || !strings.Contains(err.Error(), "relative to the scenario's folder") {
		t.Errorf("no such file: want the error to say where it was searched, got %v", err)
	}
	for name, tc := range map[string]struct{ crds, want string }{
		"twice":          {gadgets + "---\n" + strings.Replace(gadgets, "type: integer", "type: string", 1), "defined twice, with different content at"},
		"not structural": {strings.Replace(gadgets, "size: {type: integer}", "size: {}", 1), "size].type: Required value"},
		"none":           {"{apiVersion: v1, kind: ConfigMap}", "found none"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := testfiles.New(t, map[string]string{"gadget.yaml": loaded, "crds.yaml": tc.crds})
			_, err := toySimulator(t).Load(filepath.Join(dir, "gadget.yaml"))
			if err == nil || !strings.Contains(err.Error(), "gadget.yaml:5:9: crds: ") || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want an error with %q at the scenario's line, got %v", tc.want, err)
			}
		})
	}
}

// A custom kind that has the name of another kind gets no CEL function, and the other kind keeps
// its own.
func TestCustomKindOfATakenName(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"pods.yaml": strings.NewReplacer("gadget", "pod", "Gadget", "Pod").Replace(gadgets)})
	m, err := toySimulator(t).With(dir)
	if err != nil {
		t.Fatal(err)
	}
	c := m.Catalog()
	if own, pod := c.Kind("Pod.toys.example"), c.Kind("Pod"); own.Func != "" || pod.Func != "pod" {
		t.Errorf("want pod() to read the Pods of Kubernetes only, got %+v and %+v", pod, own)
	}
}
