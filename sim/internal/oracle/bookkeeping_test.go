package oracle

import (
	"fmt"
	"testing"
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
			if got := Compare(stateOf(t, with(test.value)), stateOf(t, found), nil); (len(got) == 0) != test.hidden {
				t.Errorf("%s is %s: got the differences %v, want it hidden: %v", test.key, what, got, test.hidden)
			}
		}
		// The same key is configuration if it is in the user's spec, unless the operator has put it there.
		for author, want := range map[string]bool{"user": compared, "op": test.hidden} {
			asked := "user Site s | " + author + " Site s spec: {extra: " + entry(test.value) + "} | user Site s spec: {size: 1} | "
			if got := Compare(stateOf(t, asked+with(test.value)), stateOf(t, asked+with(test.other)), nil); (len(got) == 0) != want {
				t.Errorf("%s from the %s: got the differences %v, want it hidden: %v", test.key, author, got, want)
			}
		}
	}
}

func TestBookkeepingInAStatus(t *testing.T) {
	for field, want := range map[string]bool{"configHash": true, "hashes": true, "priorVersion": true, "hashicorpRole": false, "priorityClass": false} {
		if got := bookkeeping.match("Site", "status."+field); got != want {
			t.Errorf("%s: got %v, want %v", field, got, want)
		}
	}
}
