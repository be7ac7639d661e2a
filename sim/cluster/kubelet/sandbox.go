package kubelet

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// PodNetwork is the prefix of all pod IPs.
const PodNetwork = "10.244."

// A sandbox holds a pod's addresses. An unassigned address is "".
type sandbox struct{ podIP, hostIP string }

// sandbox returns the pod's addresses. The pod IP is assigned at the first status report after the
// volumes are mounted.
func (w *worker) sandbox() sandbox {
	if w.ip == "" && w.state != mounting {
		w.k.addresses++
		w.ip = fmt.Sprintf("%s%d.%d", PodNetwork, w.k.addresses>>8, w.k.addresses&0xff)
	}
	return sandbox{w.ip, w.k.hostIPs[w.pod.NodeName]}
}

// nodeChanged records a node's address and connection, which a real kubelet knows without an API
// request.
func (k *Kubelet) nodeChanged(c engine.Change) {
	if c.After == nil {
		return
	}
	k.syncConnection(c.After)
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
