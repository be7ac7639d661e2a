package packs_test

import (
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
)

// If virt-handler did not learn of the exit, the transfer would finish and move the VM into a pod that has failed.
func TestMigrationFailsWhenItsTargetLauncherExits(t *testing.T) {
	for _, test := range []struct{ name, pods, action string }{
		{"failPod", "", "failPod: {selector: kubevirt.io/migrationJobUID}"},
		{"given.pods", "pods: [{match: kubevirt.io/migrationJobUID, fails: {after: 5s}}]", "name: transfers, mark: true"},
	} {
		t.Run(test.name, func(t *testing.T) {
			scenario := compileScenario(t, fmt.Sprintf(`given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
  %s
timeline:
  - at: 1s
    apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: m, namespace: default}, spec: {vmiName: vm}}
  - {when: 'vmim("default/m").status.phase == "Running"', %s}
until: 30s
expect:
  - {name: fails, stays: 'vmi("default/vm").status.migrationState.failed'}
  - {name: stays, stays: 'vmi("default/vm").status.nodeName == "node-a" && vmi("default/vm").status.phase == "Running"'}
`, test.pods, test.action))
			first := sim.Run(t, scenario, "none", sim.Options{})
			if !checkResult(t, first, "fails").OK || !checkResult(t, first, "stays").OK {
				t.Error(summary(first))
			}
			if again := sim.Run(t, scenario, "none", sim.Options{}); first.Trace.Hash != again.Trace.Hash {
				t.Error("want the same trace twice")
			}
		})
	}
}
