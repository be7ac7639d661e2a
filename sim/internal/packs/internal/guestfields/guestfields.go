// Package guestfields states which devices and volumes of a guest the fakes of KubeVirt implement. The real virt-controller
// and virt-handler both act on them.
package guestfields

import "github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"

// Volumes holds claims, DataVolumes, and the volumes that depend on no storage of the cluster.
var Volumes = implemented.FieldSet{
	Data: []string{
		"cloudInitConfigDrive", "cloudInitNoCloud", "configMap", "containerDisk", "downwardAPI", "downwardMetrics", "emptyDisk", "name",
		"secret", "serviceAccount", "sysprep",
	},
	Honoured: []string{"dataVolume", "persistentVolumeClaim"},
}

// Devices holds the devices that QEMU emulates.
var Devices = implemented.FieldSet{
	Data: []string{
		"autoattachGraphicsDevice", "autoattachInputDevice", "autoattachMemBalloon", "autoattachPodInterface", "autoattachSerialConsole",
		"blockMultiQueue", "clientPassthrough", "disableHotplug", "disks", "downwardMetrics", "inputs", "logSerialConsole",
		"networkInterfaceMultiqueue", "panicDevices", "rng", "sound", "useVirtioTransitional", "video", "watchdog",
	},
	Nested: map[string]implemented.FieldSet{
		"interfaces": {
			Data:   []string{"acpiIndex", "bootOrder", "bridge", "dhcpOptions", "macAddress", "masquerade", "model", "name", "pciAddress", "ports", "tag"},
			Values: map[string][]string{"state": {"up"}},
		},
		"tpm": {Data: []string{"enabled"}},
	},
}
