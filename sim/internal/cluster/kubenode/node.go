// Package kubenode builds Node objects with the labels and status that a kubelet reports.
package kubenode

import (
	"crypto/sha256"
	"fmt"
)

// kubeletVersion equals the version of the simulated API server.
const kubeletVersion = "v1.37.2"

// Capacity holds the resources of a node, as Kubernetes quantities. All of them are allocatable.
type Capacity struct{ CPU, Memory, Pods string }

// DefaultCapacity is the capacity of the nodes of a working cluster.
var DefaultCapacity = Capacity{CPU: "64", Memory: "256Gi", Pods: "500"}

// Address returns the InternalIP of the nth node, counting from 1.
func Address(n int) string { return fmt.Sprintf("10.1.%d.%d", n>>8, n&0xff) }

// New returns a ready node as decoded JSON. extraLabels add to the kubelet's labels or replace
// them, as with its flag --node-labels.
func New(name, address string, capacity Capacity, extraLabels map[string]string) map[string]any {
	labels := map[string]any{
		"kubernetes.io/hostname": name,
		"kubernetes.io/os":       "linux", "beta.kubernetes.io/os": "linux",
		"kubernetes.io/arch": "amd64", "beta.kubernetes.io/arch": "amd64",
	}
	for key, value := range extraLabels {
		labels[key] = value
	}
	return map[string]any{
		"apiVersion": "v1", "kind": "Node",
		"metadata": map[string]any{
			"name": name, "labels": labels,
			"annotations": map[string]any{"volumes.kubernetes.io/controller-managed-attach-detach": "true"},
		},
		"status": map[string]any{
			"addresses":       []any{map[string]any{"type": "InternalIP", "address": address}, map[string]any{"type": "Hostname", "address": name}},
			"capacity":        capacity.resources(),
			"allocatable":     capacity.resources(),
			"conditions":      HealthyConditions(),
			"daemonEndpoints": map[string]any{"kubeletEndpoint": map[string]any{"Port": int64(10250)}},
			"nodeInfo":        nodeInfo(name, labels),
		},
	}
}

func (c Capacity) resources() map[string]any {
	return map[string]any{"cpu": c.CPU, "memory": c.Memory, "pods": c.Pods, "ephemeral-storage": "16Ti", "hugepages-1Gi": "0", "hugepages-2Mi": "0"}
}

// nodeInfo returns status.nodeInfo. The IDs are derived from the node's name.
func nodeInfo(name string, labels map[string]any) map[string]any {
	sum := sha256.Sum256([]byte(name))
	uuid := func(b []byte) string { return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16]) }
	return map[string]any{
		"machineID": fmt.Sprintf("%x", sum[:16]), "systemUUID": uuid(sum[:16]), "bootID": uuid(sum[16:]),
		"operatingSystem": labels["kubernetes.io/os"], "architecture": labels["kubernetes.io/arch"],
		"osImage": "Debian GNU/Linux 13 (trixie)", "kernelVersion": "6.12.0",
		"containerRuntimeVersion": "containerd://2.2.0", "kubeletVersion": kubeletVersion,
	}
}

// HealthyConditions returns the conditions that the kubelet of a healthy node reports, without
// timestamps. Ready comes first, because scenarios read it as conditions[0].
func HealthyConditions() []any {
	condition := func(kind, status, reason, message string) any {
		return map[string]any{"type": kind, "status": status, "reason": reason, "message": message}
	}
	return []any{
		condition("Ready", "True", "KubeletReady", "kubelet is posting ready status"),
		condition("MemoryPressure", "False", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"),
		condition("DiskPressure", "False", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
		condition("PIDPressure", "False", "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
	}
}
