package packs_test

import (
	"fmt"
	"testing"
)

// A scenario that has virt-handler without the fake virt-controller is one for the real virt-controller.
func TestPodsGetTokensBesideARealVirtController(t *testing.T) {
	for given, volumes := range map[string]int{
		"fakes: [scheduler, kubelet]":                                                               0,
		"fakes: [scheduler, kubelet, virt-handler, virt-controller]":                                0,
		"fakes: [scheduler, kubelet, virt-handler]":                                                 1,
		"fakes: [scheduler, kubelet, virt-handler], settings: {kube-apiserver.tokenVolumes: false}": 0,
		"fakes: [scheduler, kubelet], settings: {kube-apiserver.tokenVolumes: true}":                1,
	} {
		scenario := compileScenario(t, fmt.Sprintf(`given: {fixtures: [ovn/two-nodes], %s}
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: other}, spec: {containers: [{name: c, image: i}]}}}
until: 20s
expect: [{name: runs, eventually: 'pods().exists(p, p.status.phase == "Running" && p.spec.?volumes.orValue([]).size() == %d)', within: 20s}]
`, given, volumes))
		r := runProgram(t, scenario, doNothing)
		if runs := checkResult(t, r, "runs"); !runs.OK {
			t.Errorf("with %s: want a running pod with %d volumes: %s", given, volumes, runs.Message)
		}
		if again := runProgram(t, scenario, doNothing); again.Trace.Hash != r.Trace.Hash {
			t.Errorf("with %s: the second run has another hash", given)
		}
	}
}
