package kubelet

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// PodNetwork is the prefix of the pod IPs that the kubelet chooses.
const PodNetwork = "10.244."

// A sandbox holds a pod's addresses. An unassigned address is empty.
type sandbox struct {
	podIPs []string
	hostIP string
}

// sandbox returns the pod's addresses. Unless an AddressSource provides them, the pod IP is assigned at the first
// status report after the volumes are mounted.
func (w *worker) sandbox() sandbox {
	if len(w.ips) == 0 && w.state != mounting {
		w.k.addresses++
		w.ips = []string{fmt.Sprintf("%s%d.%d", PodNetwork, w.k.addresses>>8, w.k.addresses&0xff)}
	}
	return sandbox{w.ips, w.k.hostIPs[w.pod.NodeName]}
}

// nodeChanged records a node's address and connection, which a real kubelet knows without an API
// request.
func (k *Kubelet) nodeChanged(c engine.Change) {
	if c.After == nil {
		return
	}
	k.syncConnection(c.After)
	for _, a := range fakekit.Items(c.After.Content(), "status", "addresses") {
		if fakekit.String(a, "type") == string(corev1.NodeInternalIP) {
			k.hostIPs[c.Ref.Name] = fakekit.String(a, "address")
			return
		}
	}
}

func (s sandbox) set(content map[string]any, now time.Time) {
	if fakekit.String(content, "status", "startTime") == "" {
		fakekit.Set(content, fakekit.Timestamp(now), "status", "startTime")
	}
	setAddresses(content, "podIP", "podIPs", s.podIPs)
	if s.hostIP != "" {
		setAddresses(content, "hostIP", "hostIPs", []string{s.hostIP})
	}
}

func setAddresses(content map[string]any, first, all string, ips []string) {
	if len(ips) == 0 {
		return
	}
	var items []any
	for _, ip := range ips {
		items = append(items, map[string]any{"ip": ip})
	}
	fakekit.Set(content, ips[0], "status", first)
	fakekit.Set(content, items, "status", all)
}
