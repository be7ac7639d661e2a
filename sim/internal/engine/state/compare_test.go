package state

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

// differences compares the ends of two runs of the operator "op", which are given as statetest.Trace expects them.
func differences(t *testing.T, expected, found string) []Difference {
	t.Helper()
	return Ranked((&Comparison{Expected: endOf(t, expected), Found: endOf(t, found)}).Diffs())
}

func endOf(t *testing.T, writes string) Snapshot {
	t.Helper()
	return StateAt(statetest.Trace(t, writes), []string{"op"}, 0)
}

func describe(differences []Difference) string {
	var lines []string
	for _, d := range differences {
		lines = append(lines, d.String())
	}
	return strings.Join(lines, "; ")
}

const autoscaler = "op HorizontalPodAutoscaler h spec: {scaleTargetRef: {kind: Deployment, name: d}} | "

func TestReplicasOfAScaleTarget(t *testing.T) {
	const (
		three    = "op Deployment d spec: {replicas: 3} | "
		two      = "op Deployment d spec: {replicas: 2} | "
		site     = "user Site s | op Site s status: "
		replicas = "Deployment d has another spec.replicas: expected 3, found 2"
		own      = "user Site a spec: {scaleTargetRef: {name: d}} | "
	)
	for _, test := range []struct{ name, both, expected, found, want string }{
		{"no autoscaler", "", three, two, replicas},
		{"an autoscaler", autoscaler, three, two, ""},
		{"the user's autoscaler", "user" + strings.TrimPrefix(autoscaler, "op"), three, two, ""},
		{"a custom autoscaler", own, three, two, ""},
		{"an autoscaler that the operator implements", own + "op Site a status: {phase: Ready} | ", three, two, replicas},
		{"another target", strings.Replace(autoscaler, "name: d", "name: e", 1), three, two, replicas},
		{"a target of another kind", strings.Replace(autoscaler, "Deployment", "StatefulSet", 1), three, two, replicas},
		{"an autoscaler that is left behind", "", three, autoscaler + two, "HorizontalPodAutoscaler h exists, but should not"},
		{"another field", autoscaler, three + "op Deployment d spec: {paused: false}", two + "op Deployment d spec: {paused: true}",
			"Deployment d has another spec.paused: expected false, found true"},
		{"a status that counts", autoscaler, three + site + "{replicas: 3, ready: 3/3}", two + site + "{replicas: 2, ready: 2/2}", ""},
		{"a status that counts wrongly", autoscaler + two, site + "{replicas: 2}", site + "{replicas: 1}", "Site s has another status.replicas: expected 2, found 1"},
		{"a phase", autoscaler, three + site + "{phase: Ready}", two + site + "{phase: Failed}", `Site s has another status.phase: expected "Ready", found "Failed"`},
	} {
		if got := describe(differences(t, test.both+test.expected, test.both+test.found)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// A text that looks generated is compared if the user wrote it.
func TestUsersText(t *testing.T) {
	for old, wanted := range map[string]string{
		"web@sha256:" + strings.Repeat("9f", 32): "web@sha256:" + strings.Repeat("60", 32),
		"6ba7b810-9dad-41d1-80b4-00c04fd430c8":   "7ca7b810-9dad-41d1-80b4-00c04fd430c8",
		"10.0.0.12":                              "10.0.0.1",
		"02:00:00":                               "03:00:00",
		"web:main-1a2b3c4":                       "web:main-9f8e7d6",
	} {
		spec := func(author, value string) string {
			return "user Site s | " + author + " Site s spec: {a: '" + value + "'} | "
		}
		child := func(value string) string { return "op ConfigMap c data: {a: '--a=" + value + "'}" }
		for _, test := range []struct {
			name, expected, found string
			want                  int
		}{
			{"by the user", spec("user", wanted), spec("user", old) + spec("user", wanted), 1},
			{"by the operator", spec("op", wanted), spec("op", wanted), 0},
			{"by a webhook, in each run anew", spec("user", wanted), spec("user", old), 0},
			{"by the cluster too", spec("user", wanted) + "other Service a spec: {clusterIP: '" + wanted + "'} | ", spec("user", wanted), 0},
		} {
			if got := differences(t, test.expected+child(wanted), test.found+child(old)); len(got) != test.want {
				t.Errorf("%s, written %s: got the differences %v, want %d", wanted, test.name, got, test.want)
			}
		}
	}
}

func TestRulesSayWhatTheyHid(t *testing.T) {
	// Each example is the field that the rule or mask hides, and the writes of two runs.
	examples := map[string][3]string{
		"allocations":           {"Service spec.clusterIP", "op Service s spec: {clusterIP: a}", "op Service s spec: {clusterIP: b}"},
		"addresses":             {"ConfigMap data.peer", "op ConfigMap c data: {peer: 10.244.0.1}", "op ConfigMap c data: {peer: 10.244.0.2}"},
		"scale targets":         {"Deployment spec.replicas", autoscaler + "op Deployment d spec: {replicas: 1}", autoscaler + "op Deployment d spec: {replicas: 2}"},
		"order":                 {"Role verbs", "op Role r verbs: [a, b]", "op Role r verbs: [b, a]"},
		"generated names":       {"ConfigMap data.pod", "op ConfigMap c data: {pod: a-x7k2p}", "op ConfigMap c data: {pod: a-b9q4z}"},
		"pod roles":             {"Pod metadata.labels.role", "op Pod p metadata: {labels: {role: leader}}", "op Pod p metadata: {labels: {role: follower}}"},
		"harmless status":       {"Site status.phase", "user Site s | op Site s status: {phase: Created}", "user Site s | op Site s status: {phase: Updated}"},
		"default pull policies": {"Job c.imagePullPolicy", "op Job j c: {image: 'a:1', imagePullPolicy: IfNotPresent}", "op Job j c: {image: a, imagePullPolicy: Always} | op Job j c: {image: 'a:1'}"},
	}
	for _, r := range rules {
		if examples[r.name][0] == "" {
			t.Errorf("%s: want an example", r.name)
		}
	}
	for name, example := range examples {
		c := Comparison{Expected: endOf(t, example[1]), Found: endOf(t, example[2])}
		diffs := c.Diffs()
		if len(diffs) > 0 || len(c.Masked) != 1 || !strings.HasPrefix(c.Masked[0].String(), example[0]+" ("+name+": ") {
			t.Errorf("%s: got the differences %v and the masked fields %v, want only %s masked", name, diffs, c.Masked, example[0])
		}
	}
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
		if got := describe(differences(t, test.expected, test.found)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
