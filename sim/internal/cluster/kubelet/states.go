package kubelet

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// An edit changes the status of one container.
type edit func(status map[string]any, now time.Time)

func waitingState(reason, message string) edit {
	return func(c map[string]any, _ time.Time) {
		why := map[string]any{"reason": reason}
		if message != "" {
			why["message"] = message
		}
		c["ready"], c["started"], c["state"] = false, false, map[string]any{"waiting": why}
	}
}

// crashedState sets the status of a container that exited and will be restarted.
func crashedState(code int, reason, message string) edit {
	return func(c map[string]any, now time.Time) {
		c["lastState"] = terminated(c, code, now)
		waitingState(reason, message)(c, now)
	}
}

// endedState sets the status of containers that will not be restarted. A successful init container
// counts as ready.
func (g *group) endedState() edit {
	code, ready := g.code, g.role() == initial && g.passed
	if g.stage < running {
		code = killed
	}
	return func(c map[string]any, now time.Time) {
		c["ready"], c["started"], c["state"] = ready, false, terminated(c, code, now)
	}
}

// terminated returns the state of a container that exits. c is its status before the exit.
func terminated(c map[string]any, code int, now time.Time) map[string]any {
	reason := "Completed"
	if code != 0 {
		reason = "Error"
	}
	state := map[string]any{"exitCode": int64(code), "reason": reason, "finishedAt": fakekit.Timestamp(now)}
	if id := fakekit.String(c, "containerID"); id != "" {
		state["containerID"] = id
	}
	if at := cmp.Or(fakekit.String(c, "state", "running", "startedAt"), fakekit.String(c, "state", "terminated", "startedAt"),
		fakekit.String(c, "lastState", "terminated", "startedAt")); at != "" {
		state["startedAt"] = at
	}
	return map[string]any{"terminated": state}
}

// newStatus returns the fields that every container status has.
func (c container) newStatus(restarts int) map[string]any {
	status := map[string]any{"name": c.name(), "image": c.image(), "imageID": "", "restartCount": c.priorRestarts + int64(restarts), "resources": c.resources()}
	if mounts := c.mountStatuses(); mounts != nil {
		status["volumeMounts"] = mounts
	}
	return status
}

// find returns the pod's status list for the container's role, and the container's index in it or
// -1.
func (c container) find(pod map[string]any) ([]any, int) {
	_, name := c.role.lists()
	list, _ := fakekit.Field(pod, "status", name).([]any)
	return list, slices.IndexFunc(list, func(item any) bool {
		status, _ := item.(map[string]any)
		return fakekit.String(status, "name") == c.name()
	})
}

// status returns the container's status in the pod, or nil.
func (c container) status(pod map[string]any) (status map[string]any) {
	if list, i := c.find(pod); i >= 0 {
		status, _ = list[i].(map[string]any)
	}
	return status
}

func (c container) setStatus(pod, status map[string]any) {
	if c.spec == nil {
		return
	}
	list, i := c.find(pod)
	if list = slices.Clone(list); i < 0 {
		list = append(list, status)
	} else {
		list[i] = status
	}
	_, name := c.role.lists()
	fakekit.Set(pod, list, "status", name)
}

// edit changes the container's status, if it has one.
func (c container) edit(pod map[string]any, now time.Time, e edit) {
	if status := c.status(pod); status != nil {
		status = fakekit.Edit(status)
		e(status, now)
		c.setStatus(pod, status)
	}
}
