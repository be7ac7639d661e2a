package apiserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// The requests run twice, so that the second server uses the results that the first one cached.
func TestRareRequests(t *testing.T) {
	const (
		binding = `{"metadata":{"name":"a"},"target":{"name":"n"}}`
		partial = "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
	)
	for range 2 {
		s := New(Options{Cluster: true})
		mustCreate(t, s, "{apiVersion: v1, kind: ReplicationController, metadata: {name: a, namespace: default}, spec: {template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}")
		for _, c := range []struct{ method, path, header, body, want string }{
			{"POST", "/pods", "", `{"metadata":{"name":"a"},"spec":{"hostPID":true,"containers":[{"name":"c","image":"i"}],"nodeSelector":{"beta.kubernetes.io/os":"linux"}}}`, `Warning:299 - "spec.nodeSelector`},
			{"POST", "/pods/a/binding?dryRun=All", "", binding, "Success"},
			{"POST", "/bindings", "", binding, "Success"},
			{"POST", "/bindings", "", binding, "already assigned"},
			{"GET", "/pods/a", "Accept " + partial, "", "PartialObjectMetadata\x12"},
			{"GET", "/pods", "Accept " + partial, "", "PartialObjectMetadataList\x12"},
			{"PATCH", "/replicationcontrollers/a/scale", "Content-Type application/strategic-merge-patch+json", `{"spec":{"replicas":4}}`, `"replicas":4`},
			{"PUT", "", "", `{"metadata":{"name":"default","labels":{"pod-security.kubernetes.io/enforce":"baseline"}}}`, `299 - "a: host namespaces"`},
			{"DELETE", "", "", "", "this namespace may not be deleted"},
		} {
			key, value, _ := strings.Cut(c.header, " ")
			r := s.Serve(&engine.Request{Method: c.method, Path: "/api/v1/namespaces/default" + c.path, Header: map[string]string{key: value}, Body: []byte(c.body)})
			if got := fmt.Sprintf("%v %s", r.Header, r.Body); !strings.Contains(got, c.want) {
				t.Errorf("%s %s: want %q in %q", c.method, c.path, c.want, got)
			}
		}
	}
}

func TestEvictionUsesServerClock(t *testing.T) {
	s, _ := newTestServer(t)
	for _, given := range []string{
		"{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, status: {phase: Running}}",
		"{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b, namespace: default}, spec: {selector: {}}, status: {observedGeneration: 1, disruptionsAllowed: 1}}",
	} {
		if _, err := s.Load(object(t, given)); err != nil {
			t.Fatal(err)
		}
	}
	mustServe(t, s, 201, "POST", "/api/v1/namespaces/default/pods/a/eviction", `{"metadata":{"name":"a"}}`)
	if status := fmt.Sprint(s.lookUp("PodDisruptionBudget", "default/b").Content()["status"]); strings.Count(status, s.now()) != 2 {
		t.Errorf("want disruptedPods and the condition to have the time %s, got %s", s.now(), status)
	}
}
