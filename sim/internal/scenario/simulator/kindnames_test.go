package simulator_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const named = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: named}
given:
  crds: [boxes.yaml]
timeline:
  - {at: 1s, delete: {KIND, name: default/b}}
`

// Scenarios accept the kind names that kubectl and manifests accept. A name that several groups
// have is an error.
func TestNamesOfKinds(t *testing.T) {
	boxes := strings.NewReplacer("gadgets", "boxes", "gadget", "box", "Gadget", "Box").Replace(gadgets)
	for kind, want := range map[string]string{
		"kind: Deployment": "", "kind: deploy": "", "kind: deployments.apps": "", "kind: Deployment.v1.apps": "",
		"apiVersion: toys.example/v1, kind: Box": "", "kind: boxes.toys.example": "",
		"kind: Box":                              "named.yaml:7:29: several groups have a Box: expected Box.example.com or Box.toys.example",
		"apiVersion: toys.example/v3, kind: Box": "there is no Box of the apiVersion toys.example/v3",
		"kind: Deploiment":                       `unknown kind "Deploiment" (did you mean "Deployment"?)`,
	} {
		dir := testfiles.New(t, map[string]string{"boxes.yaml": boxes, "named.yaml": strings.Replace(named, "KIND", kind, 1)})
		_, err := toySimulator(t).Load(filepath.Join(dir, "named.yaml"))
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: want %q, got %v", kind, want, err)
		}
	}
}
