package state

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestFinalState(t *testing.T) {
	const (
		site  = "user Site s | "
		owned = "op Pod p metadata: {ownerReferences: [{kind: Site, name: s, uid: x, controller: true}]}"
	)
	owners := func(list string) string { return "op Pod p metadata: {ownerReferences: [" + list + "]}" }
	for _, test := range []struct{ name, run, other, want string }{
		{"an owner", site + owned, "", "ownerReferences: [{kind: Site, name: s, controller: true}]"},
		{"one of several possible owners", site + "user Site t | " + owned, "", "ownerReferences: [{kind: Site, controller: true}]"},
		{"an owner with an issued name", "op Job jabcde metadata: {generateName: j, deletionTimestamp: x} | " + owners("{kind: Job, name: jabcde}"), "", "ownerReferences: [{kind: Job}]"},
		{"owners in any order", owners("{kind: A, name: a}, {kind: B, name: b}"), owners("{kind: B, name: b}, {kind: A, name: a}"), "ownerReferences: [{kind: A, name: a}, {kind: B, name: b}]"},
		{"owners with one name", owners("{kind: A, name: a}, {kind: B, name: a}"), "", ""},
		{"owners with a hashed name", owners("{kind: A, name: a-5f6d7c8b}, {kind: B, name: b}"), "", ""},
		{"owners with random names", owners("{kind: A, name: a}, {kind: A, name: b}"), owners("{kind: A, name: c}, {kind: A, name: d}"), ""},
		{"finalizers in any order", "op Pod p metadata: {finalizers: [a/b, c/d]}", "op Pod p metadata: {finalizers: [c/d, a/b]}", "finalizers: [a/b, c/d]"},
		{"what others wrote", "other Pod p metadata: {finalizers: [a/b], labels: {a: b}, ownerReferences: [{kind: A, name: a}]} | op Pod p spec: {}", "", ""},
		{"labels", "user Node node-a | op Pod p metadata: {annotations: {a: b}, labels: {app: web, random: a, config-hash: 9f86d081, job: j-x7k2p, role: leader, node: node-a}} | op Pod p metadata: {labels: {elected: 'true'}}",
			"user Node node-a | op Pod p metadata: {annotations: {a: b}, labels: {app: web, random: b, config-hash: 9f86d081, job: j-x7k2p, role: leader, node: node-a}} | op Pod p metadata: {labels: {elected: 'true'}}", "labels: {app: web}"},
	} {
		if test.other == "" {
			test.other = test.run
		}
		want := []map[string]any{statetest.Decode(t, "kind: Pod, metadata: {name: p, "+test.want+"}")}
		got := FinalState("op", []*engine.Trace{statetest.Trace(t, test.run), statetest.Trace(t, test.other)})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
	}
}

// A fault delays the operator, which may then hand another number of replicas over to the autoscaler.
func TestFinalStateLeavesReplicasToTheAutoscaler(t *testing.T) {
	run := statetest.Trace(t, "user"+strings.TrimPrefix(autoscaler, "op")+"op Deployment d spec: {replicas: 2, paused: false}, status: {replicas: 2} | "+
		"op Deployment e spec: {replicas: 2} | user Site s | op Site s status: {ready: 2/2, phase: Ready, conditions: [{type: V2, status: 'True'}]}")
	want := []map[string]any{
		statetest.Decode(t, "kind: Deployment, metadata: {name: d}, spec: {paused: false}"),
		statetest.Decode(t, "kind: Deployment, metadata: {name: e}, spec: {replicas: 2}"),
		statetest.Decode(t, "apiVersion: example.com/v1, kind: Site, metadata: {name: s}, status: {phase: Ready, conditions: [{type: V2, status: 'True'}]}"),
	}
	if diff := cmp.Diff(want, FinalState("op", []*engine.Trace{run, run})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestMaskedInFinalState(t *testing.T) {
	var got []string
	for _, m := range MaskedInFinalState("op", statetest.Trace(t, "op Service s spec: {clusterIP: a, type: b, since: '2030-01-01T00:00:00Z'}")) {
		got = append(got, m.Field+": "+m.Rule)
	}
	if diff := cmp.Diff([]string{"spec.clusterIP: allocations", "spec.since: times"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestCommon(t *testing.T) {
	a := map[string]any{"kind": "A", "since": "2030-01-01T00:00:00Z", "n": int64(1), "list": []any{"x", "y"}, "observedGeneration": int64(2), "off": false, "runningHistories": []any{"Pending"}, "measured": []any{map[string]any{"phase": "Successful", "startedAt": "2030-01-01T00:00:00Z"}}, "secretsResourceVersion": map[string]any{"ca": "48"}, "credentialsVersion": "48", "version": "1.48", "ips": []any{"10.244.0.1"}, "url": "http://10.0.0.7:80", "net": "10.0.0.0/8", "key": "LS0tLS1CRUdJTiBSU0E="}
	b := map[string]any{"kind": "A", "since": "2030-01-01T00:00:00Z", "n": int64(2), "list": []any{"x"}, "observedGeneration": int64(2), "off": false, "runningHistories": []any{"Pending"}, "measured": []any{map[string]any{"phase": "Successful", "startedAt": "2030-01-01T00:00:00Z"}}, "secretsResourceVersion": map[string]any{"ca": "48"}, "credentialsVersion": "48", "version": "1.48", "ips": []any{"10.244.0.1"}, "url": "http://10.0.0.7:80", "net": "10.0.0.0/8", "key": "LS0tLS1CRUdJTiBSU0E="}
	got, _ := Common(a, b)
	if diff := cmp.Diff(map[string]any{"kind": "A", "off": false, "version": "1.48", "net": "10.0.0.0/8"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
