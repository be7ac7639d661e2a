package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virthandler"
)

// statusAfterHandler returns the status that a VMI has after virt-handler has worked on it for a minute.
func statusAfterHandler(t *testing.T, vmi string) map[string]any {
	t.Helper()
	r := startHandler(t, virthandler.DefaultTransfer, vmi)
	r.Engine.Advance(time.Minute)
	return fakekit.Map(r.API.List(facts.KindVMI, "default")[0].Content(), "status")
}

// TestInterfacesAreReported checks kubevirt.md#interfaces.
func TestInterfacesAreReported(t *testing.T) {
	withInterfaces := strings.NewReplacer(
		"uid: vmi-1,", "uid: vmi-1, annotations: {cni.cilium.io/ipAddress: 10.0.0.7},",
		"spec: {", "spec: {networks: [{name: front, pod: {}}, {name: back, multus: {networkName: b}}], ",
		"devices: {}", `devices: {interfaces: [{name: front}, {name: back, macAddress: "02:00:00:00:00:01"}, {name: old, state: absent}]}`,
		"status: {", "status: {interfaces: [{name: front, podInterfaceName: eth0, infoSource: multus-status}], ",
		"status:\n", "status:\n  interfaces: [{name: front, podInterfaceName: eth0, infoSource: 'domain, multus-status'}, {name: old}]\n")
	want := []map[string]any{
		{"name": "front", "podInterfaceName": "eth0", "infoSource": "domain, multus-status", "ipAddress": "10.0.0.7", "ipAddresses": []any{"10.0.0.7"}},
		{"name": "back", "mac": "02:00:00:00:00:01", "infoSource": "domain"},
	}
	for event, vmi := range map[string]string{"a start": scheduled, "a migration": handedOff} {
		if diff := cmp.Diff(want, fakekit.Items(statusAfterHandler(t, withInterfaces.Replace(vmi)), "interfaces")); diff != "" {
			t.Errorf("after %s (-want +found):\n%s", event, diff)
		}
	}
}

// virt-controller needs the SELinux context for the attachment pod, and the guest waits for that pod.
func TestSELinuxContextPrecedesHotpluggedVolumes(t *testing.T) {
	const volume = "spec: {volumes: [{name: extra, persistentVolumeClaim: {claimName: extra, hotpluggable: true}}], "
	status := statusAfterHandler(t, strings.Replace(scheduled, "spec: {", volume, 1))
	if status["phase"] != facts.PhaseScheduled || status["selinuxContext"] != "none" {
		t.Errorf("want the phase Scheduled and the context none, found %v", status)
	}
}
