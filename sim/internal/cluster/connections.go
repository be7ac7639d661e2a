package cluster

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
)

// SetConnected cuts or restores a node's connection to the API server. The fake kubelet, if it
// runs, is silent for that node while the connection is cut.
func (c *Cluster) SetConnected(node string, connected bool) {
	if _, cut := c.cutSince[node]; connected {
		delete(c.cutSince, node)
	} else if !cut {
		c.cutSince[node] = c.site.Gate.Elapsed()
	}
	if k := fakekit.Offered[*kubelet.Kubelet](c.site); k != nil {
		k.SetConnected(node, connected)
	}
}

// DisconnectedFor returns how long a node's connection has been cut, or 0.
func (c *Cluster) DisconnectedFor(node string) time.Duration {
	if since, cut := c.cutSince[node]; cut {
		return c.site.Gate.Elapsed() - since
	}
	return 0
}
