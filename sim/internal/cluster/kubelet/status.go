package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// reportPending writes the status of a pod whose containers are all waiting.
func (w *worker) reportPending() {
	sandbox, initialized := w.sandbox(), w.initialized()
	waits := waitingState("PodInitializing", "")
	if initialized {
		waits = waitingState("ContainerCreating", "")
	}
	w.write(func(content map[string]any, now time.Time) bool {
		for _, c := range containersOf(content) {
			status := c.newStatus(0)
			waits(status, now)
			c.setStatus(content, status)
		}
		sandbox.set(content, now)
		return setConditions(content, now, initialized, false)
	}, nil)
}

// reportRunning writes that the group's containers have started. The pod is Running once all
// regular containers have.
func (g *group) reportRunning(started, ready bool) {
	w, containers, restarts := g.w, g.containers, g.runs-1
	sandbox, initialized := w.sandbox(), w.initialized()
	pending := w.anyRegular(func(g *group) bool { return g.runs == 0 })
	w.write(func(content map[string]any, now time.Time) bool {
		for _, c := range containers {
			status := c.newStatus(restarts)
			c.setRuntimeFields(status, content)
			status["ready"], status["started"] = ready, started
			status["state"] = map[string]any{"running": map[string]any{"startedAt": fakekit.Timestamp(now)}}
			if last := fakekit.Map(c.status(content), "lastState"); last != nil {
				status["lastState"] = last
			}
			c.setStatus(content, status)
		}
		if !pending {
			fakekit.Set(content, string(corev1.PodRunning), "status", "phase")
		}
		sandbox.set(content, now)
		return setConditions(content, now, initialized, ready && !pending && (!w.detailed || allReady(content)))
	}, nil)
}

// report applies an edit to the group's container statuses and updates the pod conditions.
func (g *group) report(e edit) {
	containers, initialized := g.containers, g.w.initialized()
	g.w.write(func(content map[string]any, now time.Time) bool {
		// Apply the edit to a dummy status with ready=true, to learn its effect on readiness even
		// for containers that a scenario gave no status.
		sample := map[string]any{"ready": true}
		e(sample, now)
		for _, c := range containers {
			c.edit(content, now, e)
		}
		return setConditions(content, now, initialized, fakekit.Bool(sample, "ready") && allReady(content))
	}, nil)
}

// endedStatus sets the final status of a pod.
func (w *worker) endedStatus(content map[string]any, now time.Time) bool {
	for _, g := range w.groups {
		for _, c := range g.containers {
			// Containers that never ran or already terminated keep their status.
			if !w.detailed || g.runs > 0 && fakekit.Map(c.status(content), "state", "terminated") == nil {
				c.edit(content, now, g.endedState())
			}
		}
	}
	phase, reason := corev1.PodSucceeded, "PodCompleted"
	if w.failed() {
		phase, reason = corev1.PodFailed, "PodFailed"
	} else {
		fakekit.SetCondition(content, now, "Initialized", "True", reason, "")
	}
	fakekit.Set(content, string(phase), "status", "phase")
	if w.expired {
		expiredStatus(content)
	}
	return notReady(content, now, reason, "")
}
