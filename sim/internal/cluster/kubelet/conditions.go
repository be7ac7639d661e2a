package kubelet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// setConditions sets the pod conditions that depend on the containers. The pod is Ready if its
// containers are ready and all readiness gates are true.
func setConditions(content map[string]any, now time.Time, initialized, ready bool) bool {
	if initialized {
		fakekit.SetCondition(content, now, "Initialized", "True", "", "")
	} else {
		fakekit.SetCondition(content, now, "Initialized", "False", "ContainersNotInitialized", listContainers(content, "incomplete", isIncomplete))
	}
	if !ready {
		return notReady(content, now, "ContainersNotReady", listContainers(content, "unready", isUnready))
	}
	fakekit.SetCondition(content, now, "ContainersReady", "True", "", "")
	setReady(content, now)
	return true
}

func notReady(content map[string]any, now time.Time, reason, message string) bool {
	for _, kind := range []string{"ContainersReady", "Ready"} {
		fakekit.SetCondition(content, now, kind, "False", reason, message)
	}
	return true
}

// listContainers returns the message of a condition that the matching containers keep false, or ""
// if there are none.
func listContainers(content map[string]any, adjective string, matches func(c container, status map[string]any) bool) string {
	var names []string
	for _, c := range containersOf(content) {
		if status := c.status(content); status != nil && matches(c, status) {
			names = append(names, c.name())
		}
	}
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("containers with %s status: %s", adjective, names)
}

func isUnready(c container, status map[string]any) bool {
	return c.role != initial && !fakekit.Bool(status, "ready")
}

func isIncomplete(c container, status map[string]any) bool {
	return c.role == initial && !fakekit.Bool(status, "ready") || c.role == sidecar && !fakekit.Bool(status, "started")
}

// allReady reports whether every container and sidecar that has a status is ready.
func allReady(content map[string]any) bool {
	return !slices.ContainsFunc(containersOf(content), func(c container) bool {
		status := c.status(content)
		return status != nil && isUnready(c, status)
	})
}

// syncReady writes the Ready condition when the readiness gates changed.
func (w *worker) syncReady() {
	if w.readying || !w.runs() || !readyChanged(w.pod.Content()) {
		return
	}
	w.readying = true
	w.write(func(content map[string]any, now time.Time) bool {
		if w.detailed && !readyChanged(content) {
			return false // a probe failed in the meantime
		}
		return setReady(content, now)
	}, func(error) { w.readying = false })
}

// setReady sets the Ready condition of a pod with ready containers from its readiness gates.
func setReady(content map[string]any, now time.Time) bool {
	if closed := closedGates(content); closed != nil {
		return fakekit.SetCondition(content, now, "Ready", "False", "ReadinessGatesNotReady", strings.Join(closed, ", "))
	}
	return fakekit.SetCondition(content, now, "Ready", "True", "", "")
}

// readyChanged reports whether a running pod's Ready condition disagrees with its readiness gates.
// It ignores pods without a true ContainersReady condition, such as those whose status a scenario
// writes.
func readyChanged(content map[string]any) bool {
	ready := fakekit.Condition(content, "ContainersReady")
	if ready == nil || fakekit.String(ready, "status") != "True" {
		return false
	}
	isReady := fakekit.String(fakekit.Condition(content, "Ready"), "status") == "True"
	return isReady != (closedGates(content) == nil)
}

// closedGates returns the kubelet's message for each readiness gate that is not true.
func closedGates(content map[string]any) (messages []string) {
	for _, gate := range fakekit.Items(content, "spec", "readinessGates") {
		kind := fakekit.String(gate, "conditionType")
		switch c := fakekit.Condition(content, kind); {
		case c == nil:
			messages = append(messages, fmt.Sprintf("corresponding condition of pod readiness gate %q does not exist.", kind))
		case c["status"] != "True":
			messages = append(messages, fmt.Sprintf(`the status of pod readiness gate %q is not "True", but %v`, kind, c["status"]))
		}
	}
	return messages
}

// setSandboxCondition sets PodReadyToStartContainers, which is true while the pod's sandbox is
// running. Both messages are the real kubelet's wording: it says "pod sandbox is not ready" for a
// sandbox that has stopped.
func setSandboxCondition(content map[string]any, now time.Time, s state) {
	const kind, reason = "PodReadyToStartContainers", "PodSandboxNotReady"
	switch {
	case s < active:
		fakekit.SetCondition(content, now, kind, "False", reason, "no pod sandbox exists")
	case s == ended:
		fakekit.SetCondition(content, now, kind, "False", reason, "pod sandbox is not ready")
	default:
		fakekit.SetCondition(content, now, kind, "True", "", "")
	}
}
