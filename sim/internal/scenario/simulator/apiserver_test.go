package simulator_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A pod needs an existing ServiceAccount only if the scenario enables that setting.
func TestServiceAccounts(t *testing.T) {
	const text = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: account}
given: {settings: {%s}}
timeline:
  - at: 1s
    apply: {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {serviceAccountName: robot, containers: [{name: c, image: i}]}}
expect: [{name: made, eventually: 'pod("default/a") != null', within: 5s}]
`
	for setting, refused := range map[string]bool{"": false, "kube-apiserver.serviceAccounts: true": true} {
		scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"account.yaml": fmt.Sprintf(text, setting)}), "account.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if r := sim.Run(t, scenarios[0], "none", sim.Options{}); r.Red() != refused {
			t.Errorf("with %q: want refused to be %v, got %+v", setting, refused, r.Checks)
		}
	}
}
