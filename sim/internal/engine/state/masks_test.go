package state

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestBookkeepingKeys(t *testing.T) {
	const hidden, compared = true, false
	for _, test := range []struct {
		in, key, value, other string
		hidden                bool
	}{
		{"annotations", "checksum/config", "9f86d081", "60303ae2", hidden},
		{"annotations", "example.com/specHash", "3749203841", "", hidden},
		{"annotations", "example.com/confighash", "wzkbhdfb", "mmtdcgfk", hidden},
		{"annotations", "example.com/sha256", "n4bQgYhMfWWaL+qgxVrQ", "YDA64iuZiGG847KPM+7B", hidden},
		{"labels", "pod-template-hash", "5f6d7c8b9", "7c9d", hidden},
		{"annotations", "vault.hashicorp.com/role", "reader-20240101", "writer", compared},
		{"labels", "consul.hashicorp.com/service", "web", "api", compared},
		{"annotations", "nginx.ingress.kubernetes.io/upstream-hash-by", "$request_uri", "$remote_addr", compared},
		{"annotations", "example.com/hash-algorithm", "sha256", "murmur3", compared},

		{"annotations", "deployment.kubernetes.io/revision", "1", "3", hidden},
		{"labels", "example.com/observedGeneration", "1", "2", hidden},
		{"annotations", "example.com/secret-resource-version", "120", "245", hidden},
		{"labels", "example.com/revision", "stable", "canary", compared},

		{"annotations", "example.com/retryCount", "0", "2", hidden},
		{"annotations", "example.com/attempts", "1", "2", hidden},
		{"annotations", "iam.gke.io/gcp-service-account", "a@p1.example.com", "b@p1.example.com", compared},
		{"annotations", "example.com/aws-account", "111122223333", "444455556666", compared},
		{"labels", "example.com/shard-count", "1", "2", compared},

		{"annotations", "example.com/previous-image", "web:1", "web:2", hidden},
		{"annotations", "example.com/lastApplied", "a", "b", hidden},
		{"annotations", "example.com/restart-reason", "a", "b", hidden},
		{"annotations", "kubernetes.io/change-cause", "a", "b", hidden},
		{"annotations", "applied.example.com/role", "a", "b", compared},
		{"annotations", "example.com/lastpass-folder", "a", "b", compared},

		{"annotations", "example.com/spec", `{"a":1}`, `{"a":2}`, hidden},
	} {
		entry := func(value string) string { return fmt.Sprintf("{%q: %q}", test.key, value) }
		with := func(value string) string {
			return "op ServiceAccount a metadata: {" + test.in + ": " + entry(value) + "}"
		}
		for what, found := range map[string]string{"changed": with(test.other), "dropped": "op ServiceAccount a"} {
			if got := differences(t, with(test.value), found); (len(got) == 0) != test.hidden {
				t.Errorf("%s is %s: got the differences %v, want it hidden: %v", test.key, what, got, test.hidden)
			}
		}
		// The same key is configuration if it is in the user's spec, unless the operator has put it there.
		for author, want := range map[string]bool{"user": compared, "op": test.hidden} {
			asked := "user Site s | " + author + " Site s spec: {extra: " + entry(test.value) + "} | user Site s spec: {size: 1} | "
			if got := differences(t, asked+with(test.value), asked+with(test.other)); (len(got) == 0) != want {
				t.Errorf("%s from the %s: got the differences %v, want it hidden: %v", test.key, author, got, want)
			}
		}
	}
}

func TestBookkeepingInAStatus(t *testing.T) {
	for field, want := range map[string]bool{"configHash": true, "hashes": true, "priorVersion": true, "hashicorpRole": false, "priorityClass": false} {
		if got := Oracles.hidesField("Site", "status."+field); got != want {
			t.Errorf("%s: got %v, want %v", field, got, want)
		}
	}
}

// Each row of the table hides its first example in its scopes, and does not hide the second. An example is
// "KIND", "KIND PATH VALUE", or a text.
func TestMasks(t *testing.T) {
	examples := map[string][2]string{
		"definitions":             {"CustomResourceDefinition", "Site"},
		"records":                 {"ControllerRevision", "Site"},
		"identity":                {"Site spec.ref.uid a", "Site spec.fluid a"},
		"write records":           {"Site spec.message a", "Site spec.messageSize a"},
		"server metadata":         {"Site metadata.generation 1", "Site metadata.generateName a"},
		"time fields":             {"Site spec.startTime a", "Site spec.timeout a"},
		"histories":               {"Site spec.runHistory a", "Site spec.historyLimit 1"},
		"copied versions":         {"Site spec.secretVersion 25", "Site spec.version 1.25"},
		"CA bundles":              {"Site webhooks[a].caBundle a", "Site spec.caBundleRef a"},
		"bookkeeping in a status": {"Site status.attempts 1", "Site spec.attempts 1"},
		"the past in a status":    {"Site status.lastBackup a", "Site status.lasting a"},
		"allocations":             {"Pod spec.nodeName a", "Site spec.nodeName a"},
		"digest keys":             {"Site metadata.labels.config-hash 9f86d081", "Site metadata.labels.hash-by uri"},
		"revision keys":           {"Site metadata.labels.revision 1", "Site metadata.labels.revision stable"},
		"counter keys":            {"Site metadata.annotations.retry-count 1", "Site metadata.labels.shard-count 1"},
		"keys of the past":        {"Site metadata.annotations.previous-image a", "Site metadata.annotations.lastpass a"},
		"copied specs":            {`Site metadata.annotations.spec {"a":1}`, `Site data.spec {"a":1}`},
		"keys and certificates":   {"-----BEGIN CERTIFICATE", "BEGIN"},
		"times":                   {"at 1893456000", "at 8080"},
		"timestamps":              {"2030-01-01T00:00:00Z", "2030-01-01"},
		"UIDs":                    {"6ba7b810-9dad-41d1-80b4-00c04fd430c8", "6ba7b810"},
		"addresses":               {"http://10.244.0.7:80", "10.0.0.0/8"},
		"digests":                 {strings.Repeat("9f", 16), "9f86d081"},
	}
	for _, m := range masks {
		for i, example := range examples[m.name] {
			for _, scope := range []Purpose{Oracles, EndState, Causes, Flapping} {
				if m.in&scope != 0 && hides(scope, m, example) != (i == 0) {
					t.Errorf("%s in the scope %d: want %q hidden: %t", m.name, scope, example, i == 0)
				}
			}
		}
		if m.reason == "" || m.in == 0 {
			t.Errorf("%s: want a reason and a scope", m.name)
		}
	}
}

func hides(scope Purpose, m mask, example string) bool {
	if m.text != nil {
		return maskedText[scope].MatchString(example)
	}
	if words := strings.Fields(example); len(words) == 3 {
		return scope.hidesField(words[0], words[1], words[2])
	}
	return scope.hidesKind(example)
}

// Saved scenarios and the IDs of findings depend on these two views.
func TestFrozenViews(t *testing.T) {
	r := statetest.Revision(statetest.Decode(t, "metadata: {uid: a, generation: 1}, status: {list: [{name: a, message: b, startTime: '2030-01-01T00:00:00Z'}]}"))
	if got, want := Fingerprint(r), `{"metadata":{},"status":{"list":[{"message":"b","name":"a","startTime":""}]}}`; got != want {
		t.Errorf("got the fingerprint %s, want %s", got, want)
	}
	if got, want := fmt.Sprint(FieldsByIndex(r)), "map[status.list[0].name:a]"; got != want {
		t.Errorf("got the fields %s, want %s", got, want)
	}
}

func TestGeneratedNames(t *testing.T) {
	const names = "a-x7k2p b-31557600 c-5f6d7c8b9 d-https e-facade f-12 g-x7k2p_"
	for want, got := range map[string]string{
		"a-* b-31557600 c-5f6d7c8b9 d-* e-facade f-12 g-x7k2p_": WithoutSuffixes(names),
		"a-* b-* c-5f6d7c8b9 d-* e-facade f-12 g-x7k2p_":        WithoutSuffixesAndTimes(names),
		"a-* b-* c-* d-https e-facade f-12 g-x7k2p_":            Role(names),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
