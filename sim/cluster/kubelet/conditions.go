package kubelet

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// setConditions sets the pod conditions that depend on the containers. The pod is Ready if its
// containers are ready and all readiness gates are true.
func setConditions(content map[string]any, now time.Time, initialized, ready bool) bool {
	if initialized {
		standin.SetCondition(content, now, "Initialized", "True", "", "")
	} else {
		standin.SetCondition(content, now, "Initialized", "False", "ContainersNotInitialized", "")
	}
	if !ready {
		return notReady(content, now, "ContainersNotReady")
	}
	standin.SetCondition(content, now, "ContainersReady", "True", "", "")
	setReady(content, now)
	return true
}

func notReady(content map[string]any, now time.Time, reason string) bool {
	for _, kind := range []string{"ContainersReady", "Ready"} {
		standin.SetCondition(content, now, kind, "False", reason, "")
	}
	return true
}

// allReady reports whether every container and sidecar that has a status is ready.
func allReady(content map[string]any) bool {
	return !slices.ContainsFunc(containersOf(content), func(c container) bool {
		status := c.status(content)
		return c.role != initial && status != nil && !standin.Bool(status, "ready")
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
	if gatesOpen(content) {
		return standin.SetCondition(content, now, "Ready", "True", "", "")
	}
	return standin.SetCondition(content, now, "Ready", "False", "ReadinessGatesNotReady", "")
}

// readyChanged reports whether a running pod's Ready condition disagrees with its readiness gates.
// It ignores pods without a true ContainersReady condition, such as those whose status a scenario
// writes.
func readyChanged(content map[string]any) bool {
	ready := standin.Condition(content, "ContainersReady")
	if ready == nil || standin.String(ready, "status") != "True" {
		return false
	}
	isReady := standin.String(standin.Condition(content, "Ready"), "status") == "True"
	return isReady != gatesOpen(content)
}

func gatesOpen(content map[string]any) bool {
	for _, gate := range standin.Items(content, "spec", "readinessGates") {
		c := standin.Condition(content, standin.String(gate, "conditionType"))
		if standin.String(c, "status") != "True" {
			return false
		}
	}
	return true
}
