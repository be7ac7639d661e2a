package apiserver

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Creating an object in a missing or terminating namespace fails. Load creates the namespace of a
// scenario's object.
func TestNamespaceLifecycle(t *testing.T) {
	s := New(Options{Clock: &testClock{}, Seed: 1, Cluster: true})
	const note = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop}}"
	refused := func(want string) {
		t.Helper()
		if _, err := s.Create(object(t, note)); fmt.Sprint(err) != want {
			t.Errorf("want %q, found %v", want, err)
		}
	}
	refused(`namespaces "shop" not found`)
	if _, err := s.Load(object(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: given, namespace: shop}}")); err != nil {
		t.Fatal(err)
	}
	mustCreate(t, s, note)
	if err := s.Delete(engine.Ref{Kind: "Namespace", Name: "shop"}, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	refused(`configmaps "a" is forbidden: unable to create new content in namespace shop because it is being terminated`)
	var inside []string
	for _, ref := range s.Inside("shop") {
		inside = append(inside, ref.String())
	}
	if diff := cmp.Diff([]string{"ConfigMap shop/a", "ConfigMap shop/given", "ConfigMap shop/kube-root-ca.crt", "ServiceAccount shop/default"}, inside); diff != "" {
		t.Errorf("namespace contents (-want +found):\n%s", diff)
	}
}

// A pod inherits the zone label of its node, and a Job the labels of its pod template.
func TestInheritedLabels(t *testing.T) {
	s := New(Options{Clock: &testClock{}, Seed: 1, Cluster: true})
	mustCreate(t, s, "{apiVersion: v1, kind: Node, metadata: {name: one, labels: {topology.kubernetes.io/zone: z, other: x}}}")
	mustCreate(t, s, "{apiVersion: v1, kind: Pod, metadata: {name: early, namespace: default}, spec: {nodeName: one, containers: [{name: c, image: c}]}}")
	mustCreate(t, s, "{apiVersion: v1, kind: Pod, metadata: {name: late, namespace: default}, spec: {containers: [{name: c, image: c}]}}")
	if err := s.Bind(engine.Ref{Kind: "Pod", Namespace: "default", Name: "late"}, "one"); err != nil {
		t.Fatal(err)
	}
	for _, pod := range s.List("Pod", "") {
		if diff := cmp.Diff(map[string]any{"topology.kubernetes.io/zone": "z"}, pod.Meta()["labels"]); diff != "" {
			t.Errorf("%s (-want +found):\n%s", pod.Ref(), diff)
		}
	}
	job := mustCreate(t, s, "{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: default}, spec: {template: {metadata: {labels: {a: b}}, spec: {restartPolicy: Never, containers: [{name: c, image: c}]}}}}")
	if diff := cmp.Diff(jsonmap.Child(jsonmap.Child(jsonmap.Child(job.Content(), "spec"), "template"), "metadata")["labels"], job.Meta()["labels"]); diff != "" {
		t.Errorf("the Job (-pods +own):\n%s", diff)
	}
}
