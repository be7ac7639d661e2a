package kubelet

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// PodNetwork is what the addresses of all pods begin with.
const PodNetwork = "10.244."

// A sandbox is where a pod is reached. An address that there is not is "".
type sandbox struct{ podIP, hostIP string }

// sandbox is the pod's, which gets its address when it is first reported with its volumes.
func (w *worker) sandbox() sandbox {
	if w.ip == "" && w.state != mounting {
		w.k.addresses++
		w.ip = fmt.Sprintf("%s%d.%d", PodNetwork, w.k.addresses>>8, w.k.addresses&0xff)
	}
	return sandbox{w.ip, w.k.hostIPs[w.pod.NodeName]}
}

// nodeChanged notes a node's address, which a real kubelet knows without asking.
func (k *Kubelet) nodeChanged(c engine.Change) {
	if c.After == nil {
		return
	}
	for _, a := range standin.Items(c.After.Content(), "status", "addresses") {
		if standin.String(a, "type") == string(corev1.NodeInternalIP) {
			k.hostIPs[c.Ref.Name] = standin.String(a, "address")
			return
		}
	}
}

func (s sandbox) set(content map[string]any, now time.Time) {
	if standin.String(content, "status", "startTime") == "" {
		standin.Set(content, standin.Timestamp(now), "status", "startTime")
	}
	setAddress(content, "podIP", "podIPs", s.podIP)
	setAddress(content, "hostIP", "hostIPs", s.hostIP)
}

func setAddress(content map[string]any, first, all, ip string) {
	if ip != "" {
		standin.Set(content, ip, "status", first)
		standin.Set(content, []any{map[string]any{"ip": ip}}, "status", all)
	}
}
