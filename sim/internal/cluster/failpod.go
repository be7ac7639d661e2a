package cluster

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
)

// FailContainers makes the containers of a pod, given as "namespace/name", exit with an error. It
// reports whether they were running.
func (c *Cluster) FailContainers(pod string) bool {
	k := fakekit.Offered[*kubelet.Kubelet](c.site)
	if k == nil || !k.Runs(pod) {
		return false
	}
	k.Fail(pod)
	return true
}
