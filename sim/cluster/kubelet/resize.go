package kubelet

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// resources are in a container's status, too: by that the API server knows that its node can resize it.
func (c container) resources() any { return c.spec["resources"] }

// syncResources follows a resize. Each is granted at once, and restarts nothing.
func (w *worker) syncResources() {
	for _, g := range w.groups {
		for i, c := range g.containers {
			resized := c.in(w.pod)
			if standin.Equal(resized.resources(), c.resources()) {
				continue
			}
			g.containers[i] = resized
			w.write(func(content map[string]any, now time.Time) bool {
				c.edit(content, now, func(status map[string]any, _ time.Time) { status["resources"] = c.in(w.pod).resources() })
				return c.status(content) != nil
			}, nil)
		}
	}
}
