package kubelet

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// These are the exit codes of containers that the kubelet stops.
const (
	killed      = 137 // SIGKILL
	interrupted = 143 // SIGTERM
)

// stop performs the kubelet's part of a pod deletion: SIGTERM, the final status, and the delete
// that removes the pod from the API server.
func (w *worker) stop() {
	switch {
	case w.state == ended:
		w.deletePod()
	case w.state == stopping:
		if w.detailed && w.grace() < w.allowed { // the pod was deleted again with a shorter grace period
			w.awaitStop()
		}
	case !w.detailed && w.anyRegular(func(g *group) bool { return g.stage == exited }): // the containers have already exited; the kubelet's next relist terminates the pod
	default:
		w.terminate()
	}
}

// terminate stops the remaining containers and then finishes the pod.
func (w *worker) terminate() {
	if !slices.ContainsFunc(w.groups, (*group).alive) {
		w.finish()
		return
	}
	w.signalled = w.k.Gate.Elapsed()
	w.awaitStop()
}

// awaitStop waits for the containers to stop, and then for the sidecars in reverse order.
func (w *worker) awaitStop() {
	w.setState(stopping)
	w.allowed = w.grace()
	var all time.Duration
	for _, g := range slices.Backward(w.groups) {
		if !g.alive() {
			continue
		}
		var from time.Duration
		if g.role() == sidecar {
			from = all
		}
		takes, inTime := g.stopsWithin(w.allowed - from)
		all, g.code = max(all, from+takes), killed
		if inTime {
			g.code = 0
		}
	}
	w.timer("containers stopped", max(0, w.signalled+all-w.k.Gate.Elapsed()), func() {
		if w.anyRegular((*group).alive) {
			w.notifyExit(!w.failed())
		}
		w.finish()
	})
}

// stopsWithin returns how long the containers run after SIGTERM, and whether they exit before
// SIGKILL.
func (g *group) stopsWithin(grace time.Duration) (takes time.Duration, inTime bool) {
	takes = *cmp.Or(g.behaviour().Stops, &g.w.k.o.StopLatency)
	if takes == Never || takes > grace {
		return grace, false
	}
	return takes, true
}

// grace returns the pod's grace period.
func (w *worker) grace() time.Duration {
	n, ok := fakekit.Int(w.pod.Content(), "metadata", "deletionGracePeriodSeconds")
	if !ok {
		n, ok = fakekit.Int(w.pod.Content(), "spec", "terminationGracePeriodSeconds")
	}
	if !ok {
		n = corev1.DefaultTerminationGracePeriodSeconds
	}
	return seconds(n)
}

// failed reports whether a pod whose containers have exited has failed. Sidecars do not count.
func (w *worker) failed() bool {
	return w.expired || w.anyRegular(func(g *group) bool { return g.stage < running || g.code != 0 })
}

// finish writes the final status of a pod whose containers have exited.
func (w *worker) finish() {
	w.end()
	if w.groups == nil {
		w.buildGroups() // the container groups do not exist yet if the pod never got its network
	}
	w.write(w.endedStatus, func(error) {
		if w.pod.Deleting {
			w.deletePod()
		}
	})
}

// end releases the pod's resources on the node.
func (w *worker) end() {
	w.setState(ended)
	w.unplug()
}

// deletePod sends the final delete, at most once. A node that is offline sends it when it
// reconnects.
func (w *worker) deletePod() {
	if w.deleting || w.offline() {
		return
	}
	w.deleting = true
	var now int64
	w.k.Run([]fakekit.Write{w.k.Delete(w.pod.Ref, w.pod.UID, &now)}, nil)
}

// podRemoved cleans up after a pod whose API object is gone.
func (w *worker) podRemoved() {
	ran := w.state == active && w.anyRegular((*group).alive)
	w.end()
	if ran {
		w.notifyExit(false)
	}
}
