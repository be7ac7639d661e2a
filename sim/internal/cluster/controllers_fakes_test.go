package cluster_test

import (
	"strings"
	"testing"
)

const threeReplicas = `apiVersion: apps/v1, kind: Deployment, metadata: {namespace: NS, name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}}`

// TestFakesWithRealControllers runs the namespace, quota and node fakes together with the real
// workload controllers.
func TestFakesWithRealControllers(t *testing.T) {
	for _, test := range []struct{ name, scenario string }{
		{"a deleted namespace is removed once it is empty", `
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Namespace, metadata: {name: shop}}}
  - {at: 1s, apply: {` + strings.Replace(threeReplicas, "NS", "shop", 1) + `}}
  - {at: 1s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: shop, name: held, finalizers: [example.com/held]}}}
  - {at: 10s, delete: {kind: Namespace, name: shop}}
  - {at: 60s, name: released, patch: {kind: ConfigMap, name: shop/held, merge: {metadata: {finalizers: null}}}}
expect:
  - {name: says-what-is-left, sometimes: 'ns("shop").status.conditions.exists(c, c.type == "NamespaceFinalizersRemaining" && c.status == "True" && c.message.endsWith("example.com/held in 1 resource instances"))'}
  - {name: goes, eventually: 'namespaces().all(n, n.metadata.name != "shop")', within: 30s, of: released}
  - {name: is-empty, eventually: 'pods().size() == 0 && configmaps().all(c, c.metadata.namespace != "shop")', within: 30s, of: released}
`},
		{"a namespace deleted while its controller was down is removed", `
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Namespace, metadata: {name: shop}}}
  - {at: 2s, crash: namespace-controller}
  - {at: 3s, delete: {kind: Namespace, name: shop}}
  - {at: 4s, name: back, restart: namespace-controller}
expect:
  - {name: goes, eventually: 'ns("shop") == null', within: 10s, of: back}
`},
		{"a quota counts both existing and new pods", `
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: first}, spec: {containers: [{name: c, image: c}]}}}
  - {at: 5s, apply: {apiVersion: v1, kind: ResourceQuota, metadata: {namespace: default, name: few}, spec: {hard: {pods: "3"}}}}
  - {at: 10s, apply: {` + strings.Replace(threeReplicas, "NS", "default", 1) + `}}
  - {at: 60s, name: gone, delete: {kind: Pod, name: default/first}}
until: 20m
expect:
  - {name: counted, sometimes: 'resourcequota("default/few").status.used.pods == "1"'}
  - {name: never-more, always: 'pods().size() <= 3'}
  - {name: room-again, eventually: 'deployment("default/web").status.?readyReplicas.orValue(0) == 3', within: 18m, of: gone}
`},
		{"a node that is not ready loses its pods after five minutes", `
timeline:
  - {at: 1s, apply: {` + strings.Replace(threeReplicas, "NS", "default", 1) + `}}
  - {at: 10s, name: lost, patch: {kind: Node, name: node-a, subresource: status, merge: {status: {conditions: [{type: Ready, status: Unknown}]}}}}
until: 7m
expect:
  - {name: tainted, eventually: 'node("node-a").spec.taints.exists(t, t.key == "node.kubernetes.io/unreachable" && t.effect == "NoExecute")', within: 1s, of: lost}
  - {name: elsewhere, eventually: 'pods().filter(p, p.spec.nodeName != "node-a" && p.metadata.labels["topology.kubernetes.io/zone"] != "zone-a").size() == 3', within: 6m, of: lost}
  - {name: terminating, eventually: 'pods().filter(p, p.spec.nodeName == "node-a" && has(p.metadata.deletionTimestamp)).size() == 3', within: 6m, of: lost}
  - {name: not-before, never: 'pods().exists(p, has(p.metadata.deletionTimestamp)) && node("node-a").status.conditions[0].status == "True"'}
`},
		{"a recreated pod gets its full toleration on a node that the scheduler still sees as ready", `
timeline:
  - at: 1s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {namespace: default, name: db}
      spec:
        selector: {matchLabels: {app: db}}
        template: {metadata: {labels: {app: db}}, spec: {tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 20}], containers: [{name: db, image: db}]}}
  - {at: 10s, name: lost, patch: {kind: Node, name: node-a, subresource: status, merge: {status: {conditions: [{type: Ready, status: "False"}]}}}}
until: 3m
expect:
  - {name: moves-in-the-end, eventually: 'pod("default/db-0") != null && pod("default/db-0").spec.?nodeName.orValue("node-a") != "node-a"', within: 100s, of: lost}
  - {name: has-its-time, rate: {process: statefulset-controller, verb: create, kind: Pod, atMost: 3, per: 1m}}
schedule:
  - {point: "kube-scheduler: deliver Node node-a MODIFIED #1", delay: 60s}
`},
	} {
		t.Run(test.name, func(t *testing.T) { passTwice(t, test.scenario) })
	}
}
