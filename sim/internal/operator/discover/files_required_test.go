package discover

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestFileValues(t *testing.T) {
	o, err := Find(testfiles.New(t, map[string]string{
		"go.mod": "module gears\n", "main.go": "package main\nfunc main() {}\n", "rules.yaml": "", "deploy/gears/rules.yaml": "", "assets/pages/a.html": "",
		"Dockerfile": "FROM golang\nRUN go build -o /gears .\nCOPY out/number /etc/version\n",
	}), Options{})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][]FileValue{
		"/etc/gears/rules.yaml": {{From: "deploy/gears/rules.yaml"}, {From: "rules.yaml"}, {Text: "{}"}},
		"/srv/pages":            {{From: "assets/pages"}},
		"/etc/version":          {{Text: "1.0.0"}},
		"/etc/key":              nil,
	} {
		if diff := cmp.Diff(want, FileValues(o, name)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// A CRD that the API server rejects would make every scenario invalid.
func TestAddCRDsLeavesOutBadGuesses(t *testing.T) {
	definition := func(group string) map[string]any {
		return objects.Parse("", []byte(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gates.`+group+`},
  spec: {group: `+group+`, scope: Namespaced, names: {kind: Gate, plural: gates},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`))[0].Object
	}
	o := &Operator{Absent: []string{"gates.absent.example"}}
	added := o.AddCRDs([]map[string]any{definition("extensions"), definition("networking.k8s.io"), definition("absent.example"), definition("shop.k8s.io")})
	if diff := cmp.Diff([]string{"gates.shop.k8s.io"}, added); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
