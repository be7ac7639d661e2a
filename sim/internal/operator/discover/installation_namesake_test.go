package discover

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// Workloads that run the project's image with a subcommand are not dropped, and the one with roles for the CRDs is
// the operator.
func TestNamesakes(t *testing.T) {
	deployment := func(image, command string) string {
		return strings.NewReplacer("IMAGE", image, "COMMAND", command).Replace(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: IMAGE-COMMAND},
  spec: {template: {spec: {serviceAccountName: COMMAND, containers: [{name: IMAGE, image: "example/IMAGE:1", args: [COMMAND]}]}}}}`) + "\n---\n"
	}
	const roles = `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: gears}
rules: [{apiGroups: [gears.example], resources: [gears], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: gears}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: gears}
subjects: [{kind: ServiceAccount, name: kubernetes, namespace: default}]
`
	api, operator := deployment("gears", "api"), deployment("gears", "kubernetes")
	for name, test := range map[string]struct {
		files map[string]string
		want  []string
	}{
		"without roles":    {map[string]string{"examples/a.yaml": operator}, []string{"kubernetes"}},
		"in several files": {map[string]string{"examples/a.yaml": api, "examples/b.yaml": operator, "examples/c.yaml": roles}, []string{"kubernetes"}},
		"in one file":      {map[string]string{"deploy/all.yaml": api + operator + roles}, []string{"kubernetes"}},
		"in a kustomization": {
			map[string]string{"deploy/all.yaml": api + operator + roles, "deploy/kustomization.yaml": "resources: [all.yaml]"}, []string{"kubernetes"},
		},
		"of another project": {map[string]string{"examples/a.yaml": deployment("shop", "serve")}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			test.files["go.mod"], test.files["main.go"], test.files["crd.yaml"] = "module example.org/gears\n", mainFile, crdYAML("Gear", "gears.example")
			if o, err := Find(testfiles.New(t, test.files), Options{}); err != nil || !slices.Equal(o.Pod.Args, test.want) {
				t.Errorf("want the arguments %q, got %+v, %v", test.want, o, err)
			}
		})
	}
}
