package kubelet

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// resources returns the container's resources. They are copied to its status, from which the API
// server infers that the node supports resizing.
func (c container) resources() any { return c.spec["resources"] }

// setResources sets the resources of a created container in its status.
func (c container) setResources(status map[string]any) {
	status["resources"] = c.resources()
	delete(status, "allocatedResources")
	if requests := fakekit.Map(c.spec, "resources", "requests"); len(requests) > 0 {
		status["allocatedResources"] = requests
	}
}

// syncResources handles in-place resizes. Each is granted immediately and restarts nothing.
func (w *worker) syncResources() {
	for _, g := range w.groups {
		for i, c := range g.containers {
			resized := c.in(w.pod)
			if fakekit.Equal(resized.resources(), c.resources()) {
				continue
			}
			g.containers[i] = resized
			w.write(func(content map[string]any, now time.Time) bool {
				c.edit(content, now, func(status map[string]any, _ time.Time) { c.in(w.pod).setResources(status) })
				return c.status(content) != nil
			}, nil)
		}
	}
}
