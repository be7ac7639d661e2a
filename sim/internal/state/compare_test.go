package state

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/state/statetest"
)

// differences compares the ends of two runs of the operator "op", which are given as statetest.Trace expects them.
func differences(t *testing.T, expected, found string) []Difference {
	t.Helper()
	end := func(writes string) Snapshot { return StateAt(statetest.Trace(t, writes), []string{"op"}, 0) }
	return Ranked((&Comparison{Expected: end(expected), Found: end(found)}).Diffs())
}

func TestCompare(t *testing.T) {
	const site, nodes = "user Site s | op Site s status: ", "user Node node-a | user Node node-b | "
	for _, test := range []struct{ name, expected, found, want string }{
		{"a named item", "op Deployment d spec: {env: [{name: a, value: x}]}", "op Deployment d spec: {env: [{name: a, value: z}]}",
			`Deployment d has another spec.env[a].value: expected "x", found "z"`},
		{"a whole item", "op Deployment d spec: {a: 1}", "op Deployment d spec: {a: 1, env: [{name: a, value: x}]}",
			`Deployment d has spec.env[a]: expected none, found {"name":"a","value":"x"}`},
		{"a finalizer", "op Service s metadata: {finalizers: [a/b]}", "op Service s", `Service s lacks metadata.finalizers[a/b]: expected "a/b"`},
		{"an owner", "op Service s metadata: {ownerReferences: [{name: a, uid: x}]}", "op Service s",
			`Service s lacks metadata.ownerReferences[a]: expected {"name":"a","uid":"x"}`},
		{"existence comes first", "op Service a spec: {type: x}", "op Service a spec: {type: z} | op Service b",
			`Service b exists, but should not; Service a has another spec.type: expected "x", found "z"`},
		{"a long value", "op ConfigMap c data: {a: " + strings.Repeat("x", 70) + "1}", "op ConfigMap c data: {a: " + strings.Repeat("x", 70) + "2}",
			`ConfigMap c has another data.a: expected ...xxxxxxxxxxxxxxx1", found ...xxxxxxxxxxxxxxx2"`},
		{"the order of items", "op Role r rules: [{verbs: [a, b]}, {verbs: [c]}], env: [{name: a}, {name: b}]", "op Role r rules: [{verbs: [c]}, {verbs: [b, a]}], env: [{name: b}, {name: a}]", ""},
		{"what others add", "op Service s", "op Service s | user Service s metadata: {labels: {a: b}} | other Service s spec: {c: d} | other Service t", ""},
		{"what others overwrite", "op Deployment d spec: {replicas: 1}", "op Deployment d spec: {replicas: 1} | other Deployment d spec: {replicas: 2}", ""},
		{"what the operator changes back", "user Node n spec: {a: 1}", "user Node n spec: {a: 1} | op Node n spec: {a: 2} | op Node n spec: {a: 1}", ""},
		{"what it does not change back", "user Node n spec: {a: 1}", "user Node n spec: {a: 1} | op Node n spec: {a: 2}", "Node n has another spec.a: expected 1, found 2"},
		{"allocations", "op Service s spec: {clusterIP: a, ports: [{name: p, nodePort: 1}]}", "op Service s spec: {clusterIP: b, ports: [{name: p, nodePort: 2}]}", ""},
		{"a default pull policy", "op Deployment d c: {image: 'a:1', imagePullPolicy: IfNotPresent}", "op Deployment d c: {image: a, imagePullPolicy: Always} | op Deployment d c: {image: 'a:1'}", ""},
		{"hashed names", "op ConfigMap c-5f6d7c8b | op Deployment d spec: {volume: c-5f6d7c8b}", "op ConfigMap c-0a1b2c3d | op Deployment d spec: {volume: c-0a1b2c3d}", ""},
		{"an old revision", "op ConfigMap c-5f6d7c8b data: {a: new}", "op ConfigMap c-0a1b2c3d data: {a: old} | op ConfigMap c-9a1b2c3d data: {a: new}", ""},
		{"a pod too many", "op Pod p-1 status: {conditions: [{type: Ready, status: 'True'}]}", "op Pod p-2 status: {conditions: [{type: Ready, status: 'True'}]} | op Pod p-3 status: {conditions: [{type: Ready, status: 'True'}]}",
			"Pod p-2 exists, but should not"},
		{"stamps", "op Deployment d metadata: {annotations: {a/checksum: 9f86d081}}",
			`op Deployment d metadata: {annotations: {a/checksum: 60303ae2, a/restartedAt: x, a/last-applied: x, a/copy: '{"a":1}', a/when: '2030-01-01T00:00:00Z'}}`, ""},
		{"certificates", "op Secret s data: {crt: LS0tLS1CRUdJTa}", "op Secret s data: {crt: LS0tLS1CRUdJTb}", ""},
		{"a completed Job", "", "op Job j | other Job j status: {conditions: [{type: Complete, status: 'True'}]}", ""},
		{"volumes and namespaces", "", "op PersistentVolumeClaim c | op Namespace n", ""},
		{"heartbeats", "", "op Lease l | op Event e", ""},
		{"placement and elections", nodes + site + "{node: node-a, primary: db-0}", nodes + site + "{node: node-b, primary: db-1}", ""},
		{"a status with a past", site + "{phase: Created, restarts: 0, conditions: [{type: Upgraded, status: 'False'}]}",
			site + "{phase: Updated, restarts: 2, upgradedFrom: a, conditions: [{type: Upgraded, status: 'True'}]}", ""},
		{"a status that is worse", site + "{conditions: [{type: Ready, status: 'True'}]}", site + "{conditions: [{type: Ready, status: 'False', reason: Slow}]}",
			`Site s has another status.conditions[Ready].status: expected "True", found "False"`},
		{"a stale status", site + "{replicas: 2}", site + "{replicas: 1}", "Site s has another status.replicas: expected 2, found 1"},
	} {
		var got []string
		for _, d := range differences(t, test.expected, test.found) {
			got = append(got, d.String())
		}
		if strings.Join(got, "; ") != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
