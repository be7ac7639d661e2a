package kubelet

import "github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"

var _ = implemented.ByFake(Fake.Name, implemented.InPodSpecs("", podFields)...)

var podFields = implemented.FieldSet{
	Honoured: []string{"activeDeadlineSeconds", "nodeName", "readinessGates", "restartPolicy", "securityContext", "terminationGracePeriodSeconds"},
	Data: []string{
		// The scheduler and admission act on these.
		"affinity", "nodeSelector", "overhead", "preemptionPolicy", "priority", "priorityClassName", "schedulerName", "schedulingGates",
		"schedulingGroup", "tolerations", "topologySpreadConstraints",
		// These shape the inside of the pod.
		"automountServiceAccountToken", "dnsConfig", "dnsPolicy", "enableServiceLinks", "hostAliases", "hostIPC", "hostPID", "hostUsers",
		"hostname", "hostnameOverride", "imagePullSecrets", "runtimeClassName", "serviceAccount", "serviceAccountName",
		"setHostnameAsFQDN", "shareProcessNamespace", "subdomain",
	},
	Nested: map[string]implemented.FieldSet{
		"containers":     containerFields(nil),
		"initContainers": containerFields(map[string][]string{"restartPolicy": {"Always"}}),
		"os":             {Values: map[string][]string{"name": {"linux"}}},
		"volumes":        volumeFields,
	},
}

func containerFields(values map[string][]string) implemented.FieldSet {
	return implemented.FieldSet{
		Honoured: []string{
			"env", "envFrom", "image", "imagePullPolicy", "livenessProbe", "name", "readinessProbe", "securityContext", "startupProbe", "volumeMounts",
		},
		Data: []string{
			"args", "command", "ports", "stdin", "stdinOnce", "terminationMessagePath", "terminationMessagePolicy", "tty", "volumeDevices", "workingDir",
		},
		Values: values,
		Nested: map[string]implemented.FieldSet{
			"lifecycle":    {Data: []string{"stopSignal"}, Nested: map[string]implemented.FieldSet{"postStart": hookFields, "preStop": hookFields}},
			"resizePolicy": {Data: []string{"resourceName"}, Values: map[string][]string{"restartPolicy": {"NotRequired"}}},
			"resources":    {Honoured: []string{"limits", "requests"}},
		},
	}
}

// hookFields are the hooks that the container's program serves. A Behaviour says how long that program takes.
var hookFields = implemented.FieldSet{Data: []string{"exec", "httpGet", "tcpSocket"}}

var volumeFields = implemented.FieldSet{
	Honoured: []string{"configMap", "name", "secret"},
	Data: []string{
		"downwardAPI", "emptyDir", "ephemeral", "hostPath", "image", "persistentVolumeClaim",
		// Storage outside of the cluster is always available.
		"awsElasticBlockStore", "azureDisk", "azureFile", "cephfs", "cinder", "csi", "fc", "flexVolume", "flocker", "gcePersistentDisk",
		"gitRepo", "glusterfs", "iscsi", "nfs", "photonPersistentDisk", "portworxVolume", "quobyte", "rbd", "scaleIO", "storageos", "vsphereVolume",
	},
	Nested: map[string]implemented.FieldSet{"projected": {
		Data:   []string{"defaultMode"},
		Nested: map[string]implemented.FieldSet{"sources": {Honoured: []string{"configMap", "secret"}, Data: []string{"downwardAPI", "serviceAccountToken"}}},
	}},
}
