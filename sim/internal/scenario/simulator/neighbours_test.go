package simulator_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const withNeighbours = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: neighbours}
given:
  neighbours:
    - {kind: KIND, apiVersion: apps/v1, status: {observedGeneration: 1, replicas: 7}}
    - {kind: Deployment, removesFinalizer: a.example/theirs}
timeline:
  - at: 1s
    apply: &web
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, namespace: default, finalizers: [a.example/theirs, a.example/ours]}
      spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}}
  - {at: 10s, patch: {kind: Deployment, name: default/web, merge: {spec: {replicas: 2}}}}
  - {at: 20s, delete: {kind: Deployment, name: default/web}}
expect:
  - {name: observed, eventually: 'deployment("default/web").status.?observedGeneration.orValue(0) == 2 && deployment("default/web").status.replicas == 7', within: 13s}
  - {name: released, eventually: 'deployment("default/web").metadata.finalizers == ["a.example/ours"]', within: 23s}
  - {name: only-when-deleted, never: 'size(deployment("default/web").metadata.finalizers) == 1 && !has(deployment("default/web").metadata.deletionTimestamp)'}
`

// Neighbours report each generation and remove only their own finalizer, identically in every run.
func TestNeighboursOfAScenario(t *testing.T) {
	simulator, err := sim.New()
	if err != nil {
		t.Fatal(err)
	}
	load := func(kind string) ([]*run.LoadedScenario, error) {
		dir := testfiles.New(t, map[string]string{"neighbours.yaml": strings.Replace(withNeighbours, "KIND", kind, 1)})
		return simulator.Load(filepath.Join(dir, "neighbours.yaml"))
	}
	scenarios, err := load("Deployment")
	if err != nil {
		t.Fatal(err)
	}
	first, second := sim.Run(t, scenarios[0], "none", sim.Options{Seed: 3}), sim.Run(t, scenarios[0], "none", sim.Options{Seed: 3})
	if first.Red() || first.Trace.Hash != second.Trace.Hash {
		t.Errorf("want the same green run twice, found %+v with the hashes %x and %x", first.Checks, first.Trace.Hash, second.Trace.Hash)
	}
	if _, err := load("Pod"); err == nil || !strings.Contains(err.Error(), `neighbours.yaml:6:7: neighbours: expected a kind that the cluster has, found "Pod"`) {
		t.Errorf("want the unknown kind and its position, found %v", err)
	}
}

const withLoadBalancer = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: load-balancer}
given:
  neighbours:
    - {kind: Service, status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}}
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: default}, spec: {ports: [{port: 80}]}}}
  - {at: 10s, patch: {kind: Service, name: default/web, merge: {spec: {type: LoadBalancer}}}}
expect:
  - {name: exposed, eventually: 'service("default/web").?status.?loadBalancer.?ingress.hasValue()', within: 13s}
  - {name: only-then, never: 'service("default/web").spec.type == "ClusterIP" && service("default/web").?status.?loadBalancer.?ingress.hasValue()'}
`

// A Service gets its load balancer once it has that type, identically in every run.
func TestLoadBalancerNeighbour(t *testing.T) {
	simulator, err := sim.New()
	if err != nil {
		t.Fatal(err)
	}
	scenarios, err := simulator.Load(filepath.Join(testfiles.New(t, map[string]string{"load-balancer.yaml": withLoadBalancer}), "load-balancer.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	first, second := sim.Run(t, scenarios[0], "none", sim.Options{Seed: 3}), sim.Run(t, scenarios[0], "none", sim.Options{Seed: 3})
	if first.Status != run.Judged || first.Red() || first.Trace.Hash != second.Trace.Hash {
		t.Errorf("want the same green run twice, found %+v with the hashes %x and %x", first.Checks, first.Trace.Hash, second.Trace.Hash)
	}
}
