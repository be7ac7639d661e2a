package discover

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/installations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// If each program has its own kustomization, that of the chosen program is used.
func TestKustomizationPerProgram(t *testing.T) {
	files := map[string]string{}
	for _, name := range []string{"gear-brake", "gear-controller"} {
		files["deploy/"+name+"/kustomization.yaml"] = "resources: [setup.yaml]\n"
		files["deploy/"+name+"/setup.yaml"] = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: " + name + "}, spec: {template: {spec: {containers: [{name: " + name + ", image: " + name + "}]}}}}"
	}
	found, err := locations.Scan(testfiles.New(t, files))
	if err != nil {
		t.Fatal(err)
	}
	best, _, err := installations.Choose(found, "cmd/gear-controller", installations.InstallationChoice{})
	if err != nil || best == nil || best.Source != "deploy/gear-controller" {
		t.Errorf("want the folder of the controller, got %+v and %v", best, err)
	}
}
