package coverage

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLookupsFollowVariablesAndParameters(t *testing.T) {
	p, ran := load(map[string]string{"ctl/secret.go": `package ctl

import core "k8s.io/api/core/v1"

const tokenKey = "token"

var required = []string{"bucket", "endpoint"}

func validate(secret *core.Secret, other map[string]string) bool { // ran
	labels := secret.GetLabels()
	_, _ = secret.Data[tokenKey], other["unrelated"]
	return has(secret.Data, append(required[1:], "region")) && labels["example.com/managed"] == "yes"
}

func has(data map[string][]byte, keys []string) bool {
	for _, key := range keys { // ran
		if data[key] == nil {
			return false
		}
	}
	return true
}

func unused(secret *core.Secret) []byte {
	return secret.Data["never"]
}
`})
	blocks := slices.Collect(maps.Keys(ran))
	for field, want := range map[string][]Lookup{
		"Data":   {{Key: "bucket"}, {Key: "endpoint"}, {Key: "region"}, {Key: "token"}},
		"Labels": {{Key: "example.com/managed", Value: "yes"}},
	} {
		if diff := cmp.Diff(want, p.Lookups(blocks, field)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", field, diff)
		}
	}
}
