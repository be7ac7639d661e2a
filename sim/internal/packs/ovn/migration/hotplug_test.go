package migration

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

func TestWakeSetsUpAPendingMigrationWithAHotpluggedVolume(t *testing.T) {
	with := func(source kubevirtv1.VolumeSource) *kubevirtv1.VirtualMachineInstance {
		vmi := newVMI()
		vmi.Spec.Volumes = []kubevirtv1.Volume{{Name: "extra", VolumeSource: source}}
		return vmi
	}
	detaching := newVMI()
	detaching.Status.VolumeStatus = []kubevirtv1.VolumeStatus{{Name: "extra", HotplugVolume: &kubevirtv1.HotplugVolumeStatus{}}}
	for name, vmi := range map[string]*kubevirtv1.VirtualMachineInstance{
		"claim":          with(kubevirtv1.VolumeSource{PersistentVolumeClaim: &kubevirtv1.PersistentVolumeClaimVolumeSource{Hotpluggable: true}}),
		"DataVolume":     with(kubevirtv1.VolumeSource{DataVolume: &kubevirtv1.DataVolumeSource{Hotpluggable: true}}),
		"removed volume": detaching,
	} {
		t.Run(name, func(t *testing.T) {
			pending := newMigration(phase(kubevirtv1.MigrationPending))
			waiting := handlerWorld{migration: pending, vmi: vmi}
			waiting.check(t, Wake, result{reason: noPod(pending)})
			bound := handlerWorld{migration: pending, vmi: vmi, pods: []*corev1.Pod{newPod(podOn("node-b"))}}
			bound.check(t, Wake, result{reason: "migration options are set", options: movingOptions})
		})
	}
}
